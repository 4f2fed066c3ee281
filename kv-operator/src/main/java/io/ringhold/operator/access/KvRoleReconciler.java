package io.ringhold.operator.access;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.ringhold.operator.api.AccessStatus;
import io.ringhold.operator.api.KvRole;
import jakarta.inject.Inject;

/// Creates, changes and drops the role of a KvRole.
@ControllerConfiguration(name = "kvrole")
@GradualRetry(maxAttempts = -1, initialInterval = 2_000, maxInterval = 60_000)
public final class KvRoleReconciler implements Reconciler<KvRole>, Cleaner<KvRole> {
  private final AccessChanges changes;

  @Inject
  KvRoleReconciler(KubernetesClient client) {
    this(new AccessChanges(client));
  }

  KvRoleReconciler(AccessChanges changes) {
    this.changes = changes;
  }

  @Override
  public UpdateControl<KvRole> reconcile(KvRole role, Context<KvRole> context) {
    return changes.apply(
        role,
        new KvRole(),
        new AccessStatus(),
        role.getSpec().cluster,
        (_, access) -> {
          var problems = access.setRole(role.getMetadata().getName(), role.getSpec().grants);
          if (!problems.isEmpty()) {
            throw new NotAppliedException(String.join("; ", problems) + ". The other grants apply");
          }
        });
  }

  @Override
  public DeleteControl cleanup(KvRole role, Context<KvRole> context) {
    return changes.delete(
        role, role.getSpec().cluster, (_, access) -> access.dropRole(role.getMetadata().getName()));
  }
}
