package io.ringhold.operator.e2e;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.List;
import java.util.Map;

/// What Chaos Mesh says of an experiment.
final class Injection {
  private Injection() {}

  /// Whether it harms something now, and all that it is to harm. `AllInjected` alone is true also
  /// before Chaos Mesh has looked for pods: all of none are injected.
  static boolean isComplete(GenericKubernetesResource experiment) {
    return isTrue(experiment, "Selected") && isTrue(experiment, "AllInjected");
  }

  static boolean isTrue(GenericKubernetesResource experiment, String type) {
    List<Map<String, Object>> conditions = experiment.get("status", "conditions");
    return conditions != null
        && conditions.stream()
            .anyMatch(c -> type.equals(c.get("type")) && "True".equals(c.get("status")));
  }
}
