package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.ringhold.operator.api.PodSettings;

/// Builds the security contexts of server and backup pods, for Pod Security level "restricted".
final class SecurityContexts {
  private static final Long USER = 10001L;

  private SecurityContexts() {}

  static PodSecurityContext ofPod(PodSettings settings) {
    Long id = settings.assignedUser ? null : USER;
    return new PodSecurityContextBuilder()
        .withRunAsNonRoot(true)
        .withRunAsUser(id)
        .withRunAsGroup(id)
        .withFsGroup(id)
        .withFsGroupChangePolicy("OnRootMismatch")
        .withNewSeccompProfile()
        .withType("RuntimeDefault")
        .endSeccompProfile()
        .build();
  }

  static SecurityContext ofContainer() {
    return new SecurityContextBuilder()
        .withAllowPrivilegeEscalation(false)
        .withReadOnlyRootFilesystem(true)
        .withNewCapabilities()
        .withDrop("ALL")
        .endCapabilities()
        .build();
  }
}
