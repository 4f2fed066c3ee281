package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.ringhold.operator.objects.ClaimMark;
import io.ringhold.operator.objects.ClusterInfo;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.observe.ObservedState;
import java.util.List;
import java.util.Optional;

/// Decides whether the members may found a cluster on empty disks.
///
/// The permission is given only before the first pod can have run. From then on the ConfigMap is
/// its only record, so deleting things can take it away, but never bring it back.
final class Founding {
  private Founding() {}

  /// Returns what the cluster-info ConfigMap should say.
  static ClusterInfo clusterInfo(ObservedState seen) {
    if (seen.status().clusterId instanceof String id) {
      return ClusterInfo.founded(id);
    }
    Optional<ClusterInfo> live = ClusterInfo.live(seen.cluster(), seen.kube()).map(ClusterInfo::in);
    if (live.map(ClusterInfo::clusterId).orElse(null) instanceof String id) {
      return ClusterInfo.founded(id);
    }
    List<KubeView.Volume> volumes = seen.kube().volumes();
    if (volumes.stream().anyMatch(KubeView.Volume::showsFounding)) {
      return ClusterInfo.EMPTY;
    }
    if (hasHadPods(seen)) {
      return live.orElse(ClusterInfo.EMPTY);
    }
    if (volumes.stream().anyMatch(volume -> volume.provided() && !volume.unbound())) {
      return ClusterInfo.EMPTY;
    }
    // The Services are made after the ConfigMap, so they show that it has been written once.
    return seen.kube().objects().stream().anyMatch(Service.class::isInstance)
        ? live.orElse(ClusterInfo.EMPTY)
        : ClusterInfo.INIT;
  }

  /// Whether the status or the objects show that pods have been made for this cluster.
  static boolean hasHadPods(ObservedState seen) {
    return seen.status().clusterId != null
        || seen.status().founders != null
        || seen.kube().set().isPresent()
        || !seen.kube().pods().isEmpty();
  }

  /// Whether `there` still has a permission that `wanted` no longer gives.
  static boolean isWithdrawn(HasMetadata wanted, HasMetadata there) {
    return permits(there) && !permits(wanted);
  }

  private static boolean permits(HasMetadata object) {
    return object instanceof ConfigMap map && ClusterInfo.in(map).permitsFounding();
  }

  /// Holds back the first pods while all claims of an earlier cluster are being deleted. Otherwise
  /// the resource would count as taking them over, and could not found its own cluster.
  static Optional<Plan> awaitOldClaims(ObservedState seen) {
    List<KubeView.Volume> volumes = seen.kube().volumes();
    return hasHadPods(seen)
            || volumes.isEmpty()
            || !volumes.stream().allMatch(volume -> volume.terminating() || volume.ownedBySet())
        ? Optional.empty()
        : Optional.of(
            Plan.await(
                Operation.Type.Create,
                "",
                "AwaitGone",
                "waits until the volume claims of the deleted cluster are gone"));
  }

  /// Plans to mark a new claim of a founded cluster that does not answer. If all claims were lost,
  /// nothing else would keep a resource that is made anew from founding a cluster on the new ones.
  static Optional<Plan> markClaims(ObservedState seen) {
    return seen.kube().volumes().stream()
        .filter(volume -> !volume.showsFounding() && !volume.terminating())
        .findFirst()
        .filter(_ -> clusterInfo(seen).clusterId() != null)
        .map(volume ->
            Plan.act(
                new Action.MarkVolume(volume.name(), volume.uid(), ClaimMark.FOUNDED),
                Operation.Type.Unknown,
                volume.name(),
                "MarkVolume",
                "annotates %s so that no second cluster is founded on it"
                    .formatted(volume.name())));
  }

  /// Returns what to add to the status while members that may not found a cluster do not answer.
  static String advice(ObservedState seen) {
    ClusterInfo info = clusterInfo(seen);
    if (info.permitsFounding()) {
      return "";
    }
    String refusal = ". They may not found a new cluster, because they may have belonged to one. ";
    return info.clusterId() != null
            || seen.kube().volumes().stream().anyMatch(KubeView.Volume::showsFounding)
        ? refusal
            + "If its data is gone for good, delete the KvCluster and its volume claims, and create it again"
        : refusal
            + "If their volumes are meant to be empty, run: kubectl -n %s exec %s -c %s -- kv-server init"
                .formatted(
                    seen.cluster().getMetadata().getNamespace(),
                    seen.member(0),
                    ResourceNames.CONTAINER);
  }
}
