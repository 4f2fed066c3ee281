package io.ringhold.server.raft.log;

import static io.ringhold.server.raft.log.ApplyRateTracker.BYTES_PER_SECOND_MIN;
import static io.ringhold.server.raft.log.ApplyRateTracker.NO_LIMIT;
import static io.ringhold.server.raft.log.ApplyRateTracker.WRITERS_SHARE;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ApplyRateTrackerTest {
  private static final long MIB = 1 << 20;

  private final ApplyRateTracker tracker = new ApplyRateTracker();
  private Duration now = Duration.ZERO;
  private long applied;
  private boolean hasBacklog;

  /// Returns the last limit.
  private long behindFor(int seconds, long bytesPerSecond) {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      applied += bytesPerSecond;
      tracker.sample(applied, hasBacklog, now.toNanos());
    }
    return tracker.whileBehind();
  }

  private static long shareOf(long bytesPerSecond) {
    return (long) (WRITERS_SHARE * bytesPerSecond);
  }

  @Test
  void writersGetAShareOfWhatTheFollowerHasAppliedLately() {
    assertThat(behindFor(3, 40 * MIB)).as("too early to tell").isEqualTo(NO_LIMIT);
    assertThat(behindFor(10, 40 * MIB)).isEqualTo(shareOf(40 * MIB));
    assertThat(behindFor(20, 10 * MIB)).isEqualTo(shareOf(10 * MIB));
  }

  @Test
  void theWaitForACopyDoesNotCountAsSlowApplying() {
    assertThat(behindFor(10, 40 * MIB)).isPositive();
    assertThat(behindFor(1, 0)).isEqualTo(NO_LIMIT);
    assertThat(behindFor(100, 0)).isEqualTo(NO_LIMIT);
    assertThat(behindFor(4, 10 * MIB)).isEqualTo(shareOf(10 * MIB));
  }

  @Test
  void theWaitForACompactionDoesCount() {
    hasBacklog = true;

    assertThat(behindFor(11, 20 * MIB)).isEqualTo(shareOf(20 * MIB));
    assertThat(behindFor(10, 0)).isEqualTo(shareOf(10 * MIB));
  }

  @Test
  void aFollowerThatBarelyAdvancesSlowsNobody() {
    assertThat(behindFor(30, MIB / 2)).isEqualTo(NO_LIMIT);
  }

  @Test
  void aCurrentFollowerAsksForSlowerWritesBeforeItsStoreStops() {
    assertThat(tracker.whileCurrent(0.55)).isEqualTo(NO_LIMIT);
    assertThat(tracker.whileCurrent(0.85)).isBetween(15 * MIB, 17 * MIB);
    assertThat(tracker.whileCurrent(1)).isBetween(BYTES_PER_SECOND_MIN, 2 * MIB);
  }

  @Test
  void fullPressureSlowsTheWritersOnlyIfItLasts() {
    assertThat(behindFor(20, 30 * MIB)).isPositive();
    assertThat(tracker.whileCurrent(1)).isEqualTo(shareOf(30 * MIB));

    for (int second = 0; second < 90; second++) {
      var _ = behindFor(1, tracker.whileCurrent(1));
    }
    assertThat(tracker.whileCurrent(1)).isLessThan(2 * MIB);
  }
}
