package io.ringhold.operator.objects;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentStrategy;
import io.fabric8.kubernetes.api.model.apps.DeploymentStrategyBuilder;
import io.ringhold.operator.api.BackupPodSettings;
import io.ringhold.operator.api.PodSettings;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides on which machines the pods of backups may run.
///
/// The scheduler does not know that a ReadWriteOnce volume is attached to one machine at a time. So
/// all pods that use such a claim carry one label, and require a machine that has a pod with it.
/// The scheduler exempts the first of them, because it matches its own rule.
record BackupPlacement(PodSettings members, BackupPodSettings own, @Nullable BackupClaim claim) {
  /// The labels that keep the pods on one machine; empty if they need not be. The value is the
  /// claim's uid, because its name can be too long for a label.
  Map<String, String> labels() {
    return claim != null && claim.access() == BackupClaim.Access.READ_WRITE_ONCE
        ? Map.of("ringhold.io/backup-claim", claim.uid())
        : Map.of();
  }

  PodSpecBuilder pod() {
    return new PodSpecBuilder()
        .withTolerations(requireNonNullElse(own.tolerations, members.tolerations))
        .withNodeSelector(requireNonNullElse(own.nodeSelector, members.nodeSelector))
        .withPriorityClassName(own.priorityClassName)
        .withAffinity(affinity());
  }

  private @Nullable Affinity affinity() {
    var rules = new AffinityBuilder(own.affinity);
    if (!rules.hasNodeAffinity() && members.affinity != null) {
      rules.withNodeAffinity(members.affinity.getNodeAffinity());
    }
    if (!labels().isEmpty()) {
      rules
          .editOrNewPodAffinity()
          .addNewRequiredDuringSchedulingIgnoredDuringExecution()
          .withTopologyKey(ResourceNames.HOST_LABEL)
          .withNewLabelSelector()
          .withMatchLabels(labels())
          .endLabelSelector()
          .endRequiredDuringSchedulingIgnoredDuringExecution()
          .endPodAffinity();
    }
    Affinity all = rules.build();
    return all.equals(new Affinity()) ? null : all;
  }

  /// Normally the old pod uploads the log until the new one is ready, so a new one that cannot
  /// start causes no gap. It ends first if the pods share a machine, where the new one might never
  /// fit. It also ends first before there is a backup, or both would be making one for hours.
  ///
  /// The API server would refuse `Recreate` for a Deployment that has the defaults of a rolling
  /// update.
  DeploymentStrategy strategy(boolean hasBackup) {
    boolean overlaps = hasBackup && labels().isEmpty();
    return new DeploymentStrategyBuilder()
        .withType("RollingUpdate")
        .withNewRollingUpdate()
        .withNewMaxSurge(overlaps ? 1 : 0)
        .withNewMaxUnavailable(overlaps ? 0 : 1)
        .endRollingUpdate()
        .build();
  }
}
