package io.ringhold.server.edge.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.access.Denied;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.wire.Errors;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchesTest {
  @Test
  void ofABatchWhoseAllPartsFailedTheLeastCertainAnswerIsGiven() {
    Receipt receipt = new Receipt(0, 1, 1);
    RuntimeException refused = Errors.conditionFailed(new Outcome.ConditionFailed(receipt, 0, 7));
    RuntimeException expired = Errors.sessionExpired(new Outcome.SessionExpired(receipt, "idle"));
    RuntimeException unknown = Errors.indeterminate("no answer");
    assertThat(Batches.worst(List.of(refused, expired))).isSameAs(expired);
    assertThat(Batches.worst(List.of(refused, expired, unknown))).isSameAs(unknown);
    RuntimeException unjudged = Errors.notReady("starting");
    assertThat(Batches.worst(List.of(refused, unjudged))).isSameAs(unjudged);
    assertThat(Batches.worst(List.of(new Denied("no"), unknown))).isSameAs(unknown);
  }
}
