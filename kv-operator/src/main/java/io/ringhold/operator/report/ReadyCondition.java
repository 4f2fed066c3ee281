package io.ringhold.operator.report;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Builds the Ready status condition for any of the operator's custom resources.
public final class ReadyCondition {
  private ReadyCondition() {}

  /// @param before the conditions in the status now. The time of the transition stays unless the
  ///   value changes
  public static Condition of(
      HasMetadata resource,
      List<Condition> before,
      boolean isReady,
      String reason,
      String message) {
    String status = isReady ? "True" : "False";
    String since =
        before.stream()
            .filter(old -> old.getType().equals("Ready") && status.equals(old.getStatus()))
            .findAny()
            .map(Condition::getLastTransitionTime)
            .orElse(Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    return new ConditionBuilder()
        .withType("Ready")
        .withStatus(status)
        .withReason(reason)
        .withMessage(message)
        .withObservedGeneration(resource.getMetadata().getGeneration())
        .withLastTransitionTime(since)
        .build();
  }
}
