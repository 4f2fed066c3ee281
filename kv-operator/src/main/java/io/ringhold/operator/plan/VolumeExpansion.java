package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.Quantity;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.KubeView.Expansion;
import io.ringhold.operator.observe.ObservedState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Plans the expansion of volumes to `spec.storage.size`, one at a time. No other operation waits
/// for it, because a storage class may be slow or unable to expand.
final class VolumeExpansion {
  /// How long the kubelet gets to grow a mounted file system. It looks about once a minute.
  private static final Duration ONLINE_RESIZE_MAX = Duration.ofMinutes(5);

  private VolumeExpansion() {}

  static Optional<Plan> next(ObservedState seen) {
    List<KubeView.Volume> small = small(seen);
    boolean isDriverBusy =
        small.stream().anyMatch(volume -> isRequested(seen, volume) && !letsNextFollow(volume));
    return small.stream()
        .filter(volume -> !isDriverBusy && !isRequested(seen, volume))
        .filter(volume -> !(volume.expansion() instanceof Expansion.Unsupported))
        // A corrected size is tried first on the volume that has failed.
        .min(Comparator.comparing(volume -> !hasFailed(volume)))
        .map(volume -> grow(seen, volume));
  }

  /// Once a device has grown, the driver has accepted the size, and the next one can follow.
  private static boolean letsNextFollow(KubeView.Volume volume) {
    return volume.expansion() instanceof Expansion.FileSystemPending
        || volume.expansion() instanceof Expansion.FileSystemGrowing;
  }

  /// Reports why this pod must not be restarted, if a new pod could not mount its volume.
  static Optional<Plan> restartObstacle(ObservedState seen, KubeView.Pod pod) {
    return seen.kube()
        .volume(pod.ordinal())
        .filter(VolumeExpansion::preventsMount)
        .map(volume -> report(seen, volume));
  }

  private static boolean preventsMount(KubeView.Volume volume) {
    return volume.expansion() instanceof Expansion.FileSystemFailing;
  }

  /// Whether the file system of this pod's volume has waited so long to grow that its driver must
  /// be one that grows it only when it is mounted. Each expansion restarts a pod at most once.
  static boolean needsRestart(ObservedState seen, KubeView.Pod pod) {
    return seen.kube().volume(pod.ordinal()).map(KubeView.Volume::expansion).orElse(null)
            instanceof Expansion.FileSystemPending(var since)
        && pod.createdAt().isBefore(since)
        && since.plus(ONLINE_RESIZE_MAX).isBefore(seen.now());
  }

  /// Reports volumes that are still growing or cannot grow, once no other step has work.
  static Optional<Plan> unfinished(ObservedState seen) {
    Stream<KubeView.Volume> waiting =
        small(seen).stream()
            .filter(volume ->
                isRequested(seen, volume) || volume.expansion() instanceof Expansion.Unsupported);
    // The kubelet goes on failing to grow a file system even if the spec has the old size again.
    return Stream.concat(
            seen.kube().volumes().stream().filter(VolumeExpansion::preventsMount), waiting)
        .map(volume -> report(seen, volume))
        .min(Comparator.comparing(plan -> plan.operation().type() != Operation.Type.Blocked));
  }

  private static Plan report(ObservedState seen, KubeView.Volume volume) {
    Quantity size = seen.spec().storage.size;
    return switch (volume.expansion()) {
      case Expansion.Possible(var error) ->
          await(
              seen,
              volume,
              error.isEmpty() ? "" : "; its driver is retrying after the error: " + error);
      case Expansion.FileSystemPending _, Expansion.FileSystemGrowing _ ->
          await(seen, volume, "; only its file system has yet to grow");
      case Expansion.FileSystemFailing(var error) ->
          Plan.idle(
              Operation.Type.Blocked,
              volume.name(),
              "ExpansionFailed",
              "%s keeps its data, but its file system fails to grow (%s), so %s could not start again and is not restarted: remove the cause, or replace the disk (spec.replaceDisks)"
                  .formatted(volume.name(), error, seen.member(volume.ordinal())));
      case Expansion.Unsupported _ ->
          blocked(
              volume,
              "NotExpandable",
              "storage.size is %s, and the storage class does not let the volumes of %s grow"
                  .formatted(size, unsupported(seen)));
      case Expansion.Infeasible(var error) ->
          blocked(
              volume,
              "ExpansionFailed",
              "%s keeps its size and its data, because its driver cannot grow it to %s (%s)"
                  .formatted(volume.name(), size, error));
    };
  }

  private static Plan await(ObservedState seen, KubeView.Volume volume, String detail) {
    return Plan.await(
        Operation.Type.GrowStorage,
        volume.name(),
        "AwaitCapacity",
        "waits until %s has grown to %s%s"
            .formatted(volume.name(), seen.spec().storage.size, detail));
  }

  private static Plan blocked(KubeView.Volume volume, String reason, String why) {
    return Plan.idle(
        Operation.Type.Blocked,
        volume.name(),
        reason,
        why + ": replace the disks (spec.replaceDisks), or set the old size again");
  }

  private static String unsupported(ObservedState seen) {
    return small(seen).stream()
        .filter(volume -> volume.expansion() instanceof Expansion.Unsupported)
        .map(volume -> seen.member(volume.ordinal()))
        .sorted()
        .collect(Collectors.joining(", "));
  }

  /// Returns the volumes that are smaller than the spec says, unless they are to be replaced.
  private static List<KubeView.Volume> small(ObservedState seen) {
    return seen.kube().volumes().stream()
        .filter(
            volume -> volume.capacityBytes() > 0 && volume.capacityBytes() < seen.storage().bytes())
        .filter(
            volume -> !StorageChange.isOutdated(seen, volume) || !StorageChange.isAccepted(seen))
        .toList();
  }

  /// Whether the claim asks for enough. After an error it must ask for exactly the spec's size,
  /// because the driver may accept less than before.
  private static boolean isRequested(ObservedState seen, KubeView.Volume volume) {
    return hasFailed(volume)
        ? volume.requested().bytes() == seen.storage().bytes()
        : volume.requested().bytes() >= seen.storage().bytes();
  }

  private static boolean hasFailed(KubeView.Volume volume) {
    return switch (volume.expansion()) {
      case Expansion.Possible(var error) -> !error.isEmpty();
      case Expansion.Infeasible _, Expansion.FileSystemFailing _ -> true;
      case Expansion.Unsupported _, Expansion.FileSystemPending _, Expansion.FileSystemGrowing _ ->
          false;
    };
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
}
