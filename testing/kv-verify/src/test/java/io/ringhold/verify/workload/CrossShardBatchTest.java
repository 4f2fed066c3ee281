package io.ringhold.verify.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.BatchResult;
import io.ringhold.client.Condition;
import io.ringhold.client.KvException;
import io.ringhold.client.KvException.Kind;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CrossShardBatchTest {
  private static final Action.Put A1 = put("a1");
  private static final Action.Put B2 = put("b2");
  private static final Action.Put C1 = put("c1");
  private static final Action.Batch SHARD_1 = new Action.Batch(List.of(A1, C1));
  private static final Action.Batch SHARD_2 = new Action.Batch(List.of(B2));

  /// The digit names the shard.
  private final CrossShardBatch parts =
      CrossShardBatch.of(List.of(A1, B2, C1), key -> key.charAt(1) - '0');

  private static Action.Put put(String key) {
    return new Action.Put(key, "of " + key, Condition.NONE);
  }

  private static KvException failure(Kind kind, String reason, Map<String, String> metadata) {
    return new KvException(kind, reason, "", metadata, null);
  }

  @Test
  void eachPartHasItsOwnReceiptAndVersions() {
    var one = new Receipt(1, 5, 50);
    var two = new Receipt(2, 6, 60);
    assertThat(parts.answered(new BatchResult(List.of(one, two), List.of(10L, 20L, 11L))))
        .isEqualTo(
            Map.of(
                SHARD_1, new Outcome.Ok(one, List.of(10L, 11L), List.of()),
                SHARD_2, new Outcome.Ok(two, List.of(20L), List.of())));
  }

  @Test
  void whenSomePartsMayBeAppliedNobodyKnowsWhich() {
    var unknown = new Outcome.Unknown("PARTIALLY_APPLIED");
    assertThat(parts.failed(failure(Kind.INDETERMINATE, "PARTIALLY_APPLIED", Map.of("shard", "1"))))
        .isEqualTo(Map.of(SHARD_1, unknown, SHARD_2, unknown));
  }

  @Test
  void theHistoryTellsAFailedConditionFromALostPart() {
    var unknown = new Outcome.Unknown("INDETERMINATE after CONDITION_FAILED");
    assertThat(
            parts.failed(
                failure(
                    Kind.INDETERMINATE,
                    "INDETERMINATE",
                    Map.of("part_reason", "CONDITION_FAILED"))))
        .isEqualTo(Map.of(SHARD_1, unknown, SHARD_2, unknown));
  }

  @Test
  void aConditionThatFailedBelongsToTheShardThatIsNamed() {
    assertThat(
            parts.failed(
                failure(
                    Kind.REFUSED,
                    "CONDITION_FAILED",
                    Map.of("shard", "1", "operation", "2", "current_version", "7"))))
        .isEqualTo(
            Map.of(
                SHARD_1, new Outcome.Failed("CONDITION_FAILED", 1, 7),
                SHARD_2, new Outcome.Failed("CONDITION_FAILED", Outcome.Failed.SAYS_NOTHING)));
  }
}
