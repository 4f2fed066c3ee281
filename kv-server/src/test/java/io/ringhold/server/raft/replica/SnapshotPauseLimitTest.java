package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SnapshotPauseLimitTest {
  private static final long NO_LEASE = Long.MAX_VALUE;

  private Duration now = Duration.ZERO;
  private final SnapshotPauseLimit limit = new SnapshotPauseLimit(() -> now.toNanos());

  @Test
  void aSlowSnapshotIsForgottenAfterTenSeconds() {
    now = Duration.ofHours(1);
    limit.needed(Duration.ofSeconds(2));
    now = now.plusSeconds(9);
    assertThat(limit.get(NO_LEASE)).hasSeconds(3);
    now = now.plusSeconds(1);
    assertThat(limit.get(NO_LEASE)).hasMillis(300);
    assertThat(limitMsAfter(5)).isEqualTo(300);
  }

  @Test
  void itGrowsWithSlowSnapshotsUpToThreeSecondsAndHalvesWithEachQuickOne() {
    assertThat(LongStream.of(5, 500, 60_000, 5, 5, 5, 5).map(this::limitMsAfter))
        .containsExactly(300L, 1_000L, 3_000L, 1_500L, 750L, 375L, 300L);
  }

  @Test
  void itGrowsOnlyAsFarAsALeaseCanWaitForItsRenewal() {
    limit.needed(Duration.ofMinutes(1));
    assertThat(LongStream.of(10_000, 2_000, 100, -1).map(ms -> limit.get(ms).toMillis()))
        .containsExactly(3_000L, 1_000L, 300L, 300L);
  }

  private long limitMsAfter(long neededMs) {
    limit.needed(Duration.ofMillis(neededMs));
    return limit.get(NO_LEASE).toMillis();
  }
}
