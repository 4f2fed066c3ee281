package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.observe.ObservedState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Plans the expansion of volumes to `spec.storage.size`, one at a time. No other operation waits
/// for it, because a storage class may be slow or unable to expand.
final class VolumeExpansion {
  private VolumeExpansion() {}

  static Optional<Plan> next(ObservedState seen) {
    return seen.kube().growable() && growing(seen).isEmpty()
        ? small(seen).stream().findFirst().map(volume -> grow(seen, volume))
        : Optional.empty();
  }

  /// If the set's claim template has another size than the spec, plans to delete the set but not
  /// its pods, so that it is recreated and new volumes get the right size.
  static Optional<Plan> template(ObservedState seen) {
    return seen.kube()
        .set()
        .filter(set -> templateBytes(set) != bytes(seen))
        // A recreated set would also get the new pod template.
        .filter(_ -> !ObjectSync.isDeferred(seen))
        .map(set ->
            Plan.act(
                new Action.ForgetSet(set.getMetadata().getName(), set.getMetadata().getUid()),
                Operation.Type.GrowStorage,
                "",
                "RenewTemplate",
                "makes the stateful set anew around its pods, for its volume template cannot be changed"));
  }

  /// Reports volumes that are still growing or cannot grow, once no other step has work.
  static Optional<Plan> unfinished(ObservedState seen) {
    List<KubeView.Volume> small = small(seen);
    return small.isEmpty()
        ? growing(seen)
            .map(volume ->
                Plan.await(
                    Operation.Type.GrowStorage,
                    volume.name(),
                    "AwaitCapacity",
                    "waits until %s has grown to %s"
                        .formatted(volume.name(), seen.spec().storage.size)))
        : Optional.of(
            Plan.idle(
                Operation.Type.Blocked,
                small.getFirst().name(),
                "NotExpandable",
                "storage.size is %s, and the storage class does not let the volumes of %s grow: replace their disks (spec.replaceDisks), or set the old size again"
                    .formatted(seen.spec().storage.size, names(seen, small))));
  }

  private static String names(ObservedState seen, List<KubeView.Volume> volumes) {
    return volumes.stream()
        .map(volume -> seen.member(volume.ordinal()))
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static List<KubeView.Volume> small(ObservedState seen) {
    return seen.kube().volumes().stream()
        .filter(volume -> volume.capacityBytes() > 0 && volume.requestedBytes() < bytes(seen))
        .toList();
  }

  private static Optional<KubeView.Volume> growing(ObservedState seen) {
    return seen.kube().volumes().stream()
        .filter(volume -> volume.requestedBytes() >= bytes(seen))
        .filter(volume -> volume.capacityBytes() > 0 && volume.capacityBytes() < bytes(seen))
        .findFirst();
  }

  private static Plan grow(ObservedState seen, KubeView.Volume volume) {
    Quantity wanted = seen.spec().storage.size;
    return Plan.act(
        new Action.GrowVolume(volume.name(), volume.uid(), wanted.toString()),
        Operation.Type.GrowStorage,
        volume.name(),
        "Grow",
        "lets %s grow to %s".formatted(volume.name(), wanted));
  }

  private static long bytes(ObservedState seen) {
    return Quantity.getAmountInBytes(seen.spec().storage.size).longValue();
  }

  private static long templateBytes(StatefulSet set) {
    return set.getSpec().getVolumeClaimTemplates().stream()
        .map(claim -> claim.getSpec().getResources().getRequests().get("storage"))
        .mapToLong(size -> Quantity.getAmountInBytes(size).longValue())
        .findFirst()
        .orElseThrow();
  }
}
