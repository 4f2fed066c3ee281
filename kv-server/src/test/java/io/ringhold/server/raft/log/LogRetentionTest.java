package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.log.LogRetention.Limit;
import io.ringhold.server.raft.log.LogRetention.Truncation;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The log has the entries 1,001 to 11,000 in 100 segments of 10 MiB. All but the last segment are
/// flushed.
class LogRetentionTest {
  private static final long MIB = 1 << 20;
  private static final long CURRENT = 11_000;
  private static final long DURABLE = 10_900;
  private static final LogSizes SIZES =
      new LogSizes(
          LongStream.rangeClosed(1, 100)
              .mapToObj(i -> new LogSizes.Segment(1_000 + 100 * i, 10 * MIB))
              .toList());

  private List<Long> holds = List.of();
  private long copyBytes = 4_000 * MIB;
  private LogBudget budget = new LogBudget(10_000 * MIB, 100_000);

  private Truncation withPeersAt(Long... indexes) {
    return new LogRetention(
            SIZES, 1_001, CURRENT, DURABLE, List.of(indexes), holds, copyBytes, budget)
        .truncation();
  }

  @Test
  void whatIsFlushedGoesIfAllReplicasHaveIt() {
    assertThat(withPeersAt(CURRENT, CURRENT)).isEqualTo(new Truncation(DURABLE, null));
  }

  @Test
  void theLogOfAnAbsentReplicaStaysWhileItIsSmallerThanTheShard() {
    assertThat(withPeersAt(CURRENT, 2_000L)).isEqualTo(new Truncation(1_968, null));

    copyBytes = 500 * MIB;
    assertThat(withPeersAt(CURRENT, 2_000L)).isEqualTo(new Truncation(6_000, Limit.COST_OF_A_COPY));
  }

  @Test
  void aReplicaThatWasNotHeardOfMayNeedAllOfIt() {
    Truncation truncation = withPeersAt(CURRENT, LogRetention.UNKNOWN);

    assertThat(truncation.index()).isLessThan(1_001);
    assertThat(truncation.limit()).isNull();
  }

  @Test
  void nothingStaysForAReplicaOrACopyThatTheLogNoLongerReaches() {
    holds = List.of(999L);

    assertThat(withPeersAt(CURRENT, 999L)).isEqualTo(new Truncation(DURABLE, null));
    assertThat(withPeersAt(999L, 5_000L)).isEqualTo(new Truncation(4_968, null));
    assertThat(withPeersAt(CURRENT, 1_000L).index()).isLessThan(1_001);
  }

  /// What follows is appended behind it, and a leader must still know its term.
  @Test
  void theLastEntryOfACheckpointStaysHoweverSmallTheShardIs() {
    copyBytes = 0;
    holds = List.of(3_000L);

    assertThat(withPeersAt(CURRENT, 2_000L).index()).isEqualTo(2_999);
  }

  @Test
  void noLimitIsReportedIfNoReplicaLacksWhatIsDeleted() {
    copyBytes = 0;
    holds = List.of(3_000L);

    assertThat(withPeersAt(CURRENT, 3_000L)).isEqualTo(new Truncation(2_999, null));
  }

  @Test
  void theDiskAndTheHeapWinOverAbsentReplicasAndCopies() {
    holds = List.of(3_000L);

    budget = new LogBudget(200 * MIB, 100_000);
    assertThat(withPeersAt(CURRENT, 2_000L)).isEqualTo(new Truncation(9_000, Limit.DISK));

    budget = new LogBudget(200 * MIB, 500);
    assertThat(withPeersAt(CURRENT, 2_000L)).isEqualTo(new Truncation(10_500, Limit.HEAP));
  }

  @Test
  void noBudgetDeletesAnEntryThatIsNotInTheTables() {
    copyBytes = 0;
    budget = new LogBudget(0, 0);

    assertThat(withPeersAt(CURRENT, 2_000L).index()).isEqualTo(DURABLE);
  }

  @Test
  void aStepOfATruncationEndsWithASegment() {
    assertThat(SIZES.lastIndexWithin(25 * MIB)).isEqualTo(1_300);
    assertThat(SIZES.lastIndexWithin(2_000 * MIB)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theLogsOfANodeGetHalfOfWhatWouldBeSpareWithoutThem() {
    assertThat(new LogLimits(() -> 700 * MIB, 9).budget(300 * MIB))
        .isEqualTo(new LogBudget(500 * MIB, 9));
    assertThat(new LogLimits(() -> -200 * MIB, 9).budget(100 * MIB).bytes()).isZero();
  }

  @Test
  void aLogMayUseWhatTheOthersLeaveAndAlwaysGetsAnEqualShare() {
    var node = new LogBudget(1_000 * MIB, 1_000);

    assertThat(node.shareOfOne(new LogBudget(100 * MIB, 900), 4))
        .isEqualTo(new LogBudget(900 * MIB, 250));
    assertThat(node.shareOfOne(new LogBudget(2_000 * MIB, 0), 100))
        .isEqualTo(new LogBudget(LogLimits.BYTES_MIN, 1_000));
  }
}
