package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CatchUpTrackerTest {
  private final CatchUpTracker tracker = new CatchUpTracker();
  private Duration now = Duration.ZERO;

  @Test
  void aReplicaCountsFromItsFirstAdvanceUntilItIsCurrent() {
    assertThat(poll(10, 1_000)).isEmpty();
    assertThat(poll(10, 2_000)).isEmpty();
    assertThat(poll(500, 3_000)).containsExactly(500L);
    assertThat(poll(4_000, 4_000)).isEmpty();
  }

  @Test
  void aReplicaThatHasJustGoneAwayDoesNotCount() {
    assertThat(poll(1_000, 1_000)).isEmpty();
    assertThat(poll(1_010, 2_000)).isEmpty();
    assertThat(poll(1_010, 3_000)).isEmpty();
  }

  @Test
  void firstHearingOfAnAbsentReplicaIsNoAdvance() {
    assertThat(poll(LogRetention.UNKNOWN, 1_000)).isEmpty();
    assertThat(poll(10, 2_000)).isEmpty();
  }

  @Test
  void aReplicaStillCountsForAMinuteAfterItsLastAdvance() {
    assertThat(poll(10, 1_000)).isEmpty();
    assertThat(poll(20, 1_000)).containsExactly(20L);
    assertThat(poll(20, 1_000)).containsExactly(20L);
    assertThat(poll(20, 1_000)).containsExactly(20L);
    assertThat(poll(20, 1_000)).as("after 75 s").isEmpty();
  }

  private List<Long> poll(long commitIndex, long behindBelow) {
    now = now.plusSeconds(25);
    return tracker.catchingUp(Map.of("peer", commitIndex), behindBelow, now.toNanos());
  }
}
