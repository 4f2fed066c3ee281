package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;

/// Sets the variable without which a server that accepts plaintext cannot be reached from outside
/// of its pod. Servers up to 0.3.0 ignore it, and are open anyway.
///
/// The variable does not count towards a template's revision. So it reaches the template of a
/// running cluster without a restart, and is there whenever a pod gets a newer image.
public final class UnauthenticatedAccess {
  public static final String VARIABLE = "RINGHOLD_ALLOW_UNAUTHENTICATED";

  private UnauthenticatedAccess() {}

  /// Whether the pod accepts plaintext, and does not have the variable.
  public static boolean isMissing(PodSpec pod) {
    return TlsStage.of(pod) != TlsStage.REFUSE && StatefulSets.variable(pod, VARIABLE).isEmpty();
  }

  /// Returns the template with the variable, if it needs it.
  public static PodTemplateSpec addTo(PodTemplateSpec template) {
    return isMissing(template.getSpec())
        ? template
            .edit()
            .editSpec()
            .editMatchingContainer(one -> one.getName().equals(ResourceNames.CONTAINER))
            .addToEnv(new EnvVar(VARIABLE, "true", null))
            .endContainer()
            .endSpec()
            .build()
        : template;
  }
}
