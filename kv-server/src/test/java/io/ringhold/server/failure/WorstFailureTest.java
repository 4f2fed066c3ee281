package io.ringhold.server.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorstFailureTest {
  @Test
  void ofABatchWhoseAllPartsFailedTheLeastCertainAnswerIsGiven() {
    Receipt receipt = new Receipt(0, 1, 1);
    Failure refused = Errors.conditionFailed(new Outcome.ConditionFailed(receipt, 0, 7));
    Failure expired = Errors.sessionExpired(new Outcome.SessionExpired(receipt, "idle", 7));
    Failure unknown = Errors.indeterminate("no answer");
    assertThat(Errors.worst(List.of(refused, expired))).isSameAs(expired);
    assertThat(Errors.worst(List.of(refused, expired, unknown))).isSameAs(unknown);
    Failure unjudged = Errors.notReady("starting");
    assertThat(Errors.worst(List.of(refused, unjudged))).isSameAs(unjudged);
    assertThat(Errors.worst(List.of(Errors.denied("no"), unknown))).isSameAs(unknown);
  }
}
