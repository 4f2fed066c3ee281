package io.ringhold.verify.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Condition;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Key `k` was in shard 0, and is in shard 1 since that was split.
class SplitHistoryTest {
  private static Operation put(long at, String value, int shard, long index, long version) {
    var puts = List.of(new Action.Put("k", value, Condition.NONE));
    return new Operation(
        1,
        new Action.Batch(puts),
        at,
        at + 1,
        new Outcome.Ok(new Receipt(shard, 1, index), List.of(version), List.of()));
  }

  private static Operation get(long at, String value, long index, long version) {
    return new Operation(
        2,
        new Action.Get("k"),
        at,
        at + 1,
        new Outcome.Ok(
            new Receipt(1, 1, index), List.of(), List.of(new Outcome.Found("k", value, version))));
  }

  /// The second put was one of a batch over several shards, and has the receipt of another one.
  @Test
  void aReceiptOfAnotherShardIsNoViolation() {
    var history =
        List.of(
            put(10, "a", 0, 90, 3),
            get(20, "a", 95, 3),
            put(30, "b", 0, 91, 9),
            get(40, "b", 99, 9));
    assertThat(SplitHistory.is(history, 1)).isTrue();
    assertThat(HistoryCheck.acrossSplits(history).violations()).isEmpty();
  }

  @Test
  void aStaleReadIsStillFound() {
    var history = List.of(put(10, "a", 0, 90, 3), put(30, "b", 0, 91, 9), get(40, "a", 99, 3));
    assertThat(HistoryCheck.acrossSplits(history).byChecker()).containsKey("linearizability");
  }
}
