package io.ringhold.server.raft.clock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EntryStopwatchTest {
  private static final long MS = 1_000_000;

  private long nanos;
  private long appliedAtNanos;
  private final EntryStopwatch stopwatch = new EntryStopwatch(() -> nanos, () -> appliedAtNanos);

  @Test
  void entriesInQuickSuccessionAddUpToTheTimeThatHasPassed() {
    long sumMs = 0;
    for (int i = 0; i < 1_000; i++) {
      nanos += MS * 3 / 10;
      sumMs += stopwatch.lap(1);
      appliedAtNanos = nanos + MS / 10;
    }
    assertThat(sumMs).isEqualTo(300);
  }

  @Test
  void aNewLeaderCountsFromTheLastEntryOfTheOldOne() {
    var _ = stopwatch.lap(1);
    appliedAtNanos = 60_000 * MS;
    nanos = 62_000 * MS;
    assertThat(stopwatch.elapsedMs(3)).isEqualTo(2_000);
    assertThat(stopwatch.lap(3)).isEqualTo(2_000);
    assertThat(stopwatch.lap(3)).isZero();
  }

  /// It may still get into the log.
  @Test
  void anOwnEntryThatIsNotAppliedYetIsNotCountedTwice() {
    nanos = 5_000 * MS;
    assertThat(stopwatch.lap(1)).isEqualTo(5_000);
    assertThat(stopwatch.lap(3)).isZero();
  }
}
