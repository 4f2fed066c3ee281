package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.raft.leadership.WarmUpPacer.Progress;
import io.ringhold.server.time.Timing;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarmUpPacerTest {
  private static final Progress LEADS = new Progress(0, 0, true, false);
  private static final Duration SLOW = Duration.ofMillis(300);

  private final WarmUpPacer pacer = new WarmUpPacer(Timing.PRODUCTION, 0);
  private long nowNanos;
  private long applied;
  private long entriesPerPoll = 100;

  @Test
  void theNextShardWaitsUntilTheNodeCopes() {
    assertThat(acceptsAfter(2, LEADS, Duration.ZERO)).isTrue();
    assertThat(acceptsAfter(1, LEADS, SLOW)).isFalse();
    assertThat(acceptsAfter(3, LEADS, Duration.ZERO)).isFalse();
    assertThat(acceptsAfter(1, LEADS, Duration.ZERO)).isTrue();
    assertThat(acceptsAfter(1, new Progress(0, 0, true, true), Duration.ZERO)).isFalse();
  }

  @Test
  void theFirstShardAlwaysComes() {
    assertThat(acceptsAfter(2, new Progress(0, 0, false, true), SLOW)).isTrue();
  }

  @Test
  void aNodeThatNeverCopesDeclinesForAMinute() {
    assertThat(acceptsAfter(119, LEADS, SLOW)).isFalse();
    assertThat(acceptsAfter(1, LEADS, SLOW)).isTrue();
  }

  @Test
  void aShardThatLosesItsLeaderOrStandsStillIsAccepted() {
    assertThat(acceptsAfter(2, LEADS, SLOW)).isFalse();
    assertThat(pacer.paced(1, new ElectionCandidate("a", 1, 1, true, true)).isFit()).isTrue();
    entriesPerPoll = 0;
    assertThat(acceptsAfter(1, LEADS, SLOW)).isTrue();
  }

  private boolean acceptsAfter(int polls, Progress other, Duration clientsWait) {
    for (int i = 0; i < polls; i++) {
      nowNanos += Timing.PRODUCTION.watchdogPeriod().toNanos();
      applied += entriesPerPoll;
      pacer.poll(List.of(other, new Progress(1, applied, false, false)), clientsWait, nowNanos);
    }
    return pacer.paced(1, new ElectionCandidate("a", 1, 1, true, false)).isFit();
  }
}
