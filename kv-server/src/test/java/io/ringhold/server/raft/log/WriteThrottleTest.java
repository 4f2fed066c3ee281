package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The writers are a closed loop that commits 50 entries a second if nothing slows it.
class WriteThrottleTest {
  private static final long MIB = 1 << 20;
  private static final int ENTRY_BYTES = 256 << 10;
  private static final long COMMIT_NANOS = Duration.ofMillis(20).toNanos();
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private long now;
  private long entries;
  private final WriteThrottle throttle = new WriteThrottle(() -> now);

  private void write(long seconds, Supplier<List<WriteLimit>> limits) {
    for (long end = now + seconds * SECOND; now < end; ) {
      throttle.set(limits.get());
      for (long nextPoll = now + SECOND; now < nextPoll; entries++) {
        now += Math.max(COMMIT_NANOS, throttle.pauseNanos(ENTRY_BYTES));
      }
    }
  }

  private LogBudget written() {
    return new LogBudget(entries * ENTRY_BYTES, entries);
  }

  /// The copy is one of 16 GiB at 16 MiB a second.
  private void writeDuringCopy(LogBudget budget) {
    Duration copy = Duration.ofSeconds(1_024);
    write(
        copy.toSeconds(),
        () -> List.of(WriteLimit.untilCopyEnds(budget, written(), copy.minusNanos(now))));
  }

  @ParameterizedTest
  @CsvSource({"4096, 1000000", "1000000, 10000"})
  void theLogOfACopyStaysWithinItsBudgetAndUsesMostOfIt(long mib, long entriesMax) {
    writeDuringCopy(new LogBudget(mib * MIB, entriesMax));

    double used = Math.max((double) written().bytes() / (mib * MIB), (double) entries / entriesMax);
    assertThat(used).isBetween(0.75, 0.85);
    assertThat(throttle.slowedBecause()).contains("a copy of the shard", "kv move limit");
  }

  @Test
  void withoutTheLimitTheLogOfTheSameCopyWouldNotFit() {
    write(1_024, List::of);

    assertThat(written().bytes()).isGreaterThan(4_096 * MIB);
  }

  @Test
  void aCopyWhoseLogFitsSlowsNobody() {
    writeDuringCopy(new LogBudget(40_000 * MIB, 1_000_000));

    assertThat(entries).isEqualTo(50 * 1_024);
    assertThat(throttle.slowedBecause()).isNull();
  }

  @Test
  void theShardGoesOnWhenItsBudgetIsSpent() {
    writeDuringCopy(new LogBudget(0, 0));

    assertThat(entries).isEqualTo(2 * 1_024);
  }

  @Test
  void theLowestLimitCountsAndIsNamed() {
    write(
        10,
        () -> List.of(WriteLimit.ofFollower("a", 5 * MIB), WriteLimit.ofFollower("b", 2 * MIB)));

    assertThat(written().bytes()).isEqualTo(20 * MIB);
    assertThat(throttle.slowedBecause()).contains("node b", "2 MiB a second");
  }

  @Test
  void aLimitThatIsNotRenewedEnds() {
    throttle.set(List.of(WriteLimit.ofFollower("a", MIB)));
    assertThat(throttle.pauseNanos(ENTRY_BYTES)).isEqualTo(SECOND / 4);

    now += WriteThrottle.LIMITS_LAST.toNanos() + 1;
    assertThat(throttle.pauseNanos(ENTRY_BYTES)).isZero();
  }
}
