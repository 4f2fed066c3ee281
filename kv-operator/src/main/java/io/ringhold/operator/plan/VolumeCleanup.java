package io.ringhold.operator.plan;

import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import java.util.Comparator;
import java.util.Optional;

/// Deletes the volumes of removed disks. Except in a recovery (see [RetainedDisks]), the cluster
/// removes a disk only with proof that it holds nothing. It never takes it back. The next member of
/// that name needs a new volume.
final class VolumeCleanup {
  private VolumeCleanup() {}

  /// Plans to annotate a volume claim with its disk's store id, which only a running pod reveals.
  static Optional<Plan> note(ObservedState seen) {
    KvView.Known kv = Planner.known(seen);
    return seen.kube().volumes().stream()
        .filter(volume -> !volume.terminating())
        .flatMap(volume -> {
          String name = seen.member(volume.ordinal());
          return kv.member(name).stream()
              .filter(member -> member.answers() && kv.waiting(name).isEmpty())
              .filter(member -> !member.storeId().equals(volume.storeId()))
              .filter(
                  _ -> seen.kube().pod(volume.ordinal()).filter(KubeView.Pod::ready).isPresent())
              .map(member ->
                  Plan.act(
                      new Action.NoteDisk(volume.name(), volume.uid(), member.storeId()),
                      Operation.Type.Repair,
                      name,
                      "NoteDisk",
                      "notes which disk is on " + volume.name()));
        })
        .findFirst();
  }

  static Optional<Plan> remove(ObservedState seen) {
    return seen.kube().volumes().stream()
        .filter(volume -> isRemoved(seen, volume) && !RetainedDisks.contains(seen, volume))
        .max(Comparator.comparingInt(KubeView.Volume::ordinal))
        .map(volume -> remove(seen, volume));
  }

  private static boolean isRemoved(ObservedState seen, KubeView.Volume volume) {
    KvView.Known kv = Planner.known(seen);
    String name = seen.member(volume.ordinal());
    boolean surplus = volume.ordinal() >= seen.kube().size();
    if (!surplus && volume.ordinal() >= seen.spec().replicas) {
      // Its pod must go first, or it would come back with a new disk.
      return false;
    }
    return kv.member(name).isEmpty()
        && kv.waiting(name).isEmpty()
        && volume.storeId() != null
        && kv.isEmptied(volume.storeId());
  }

  private static Plan remove(ObservedState seen, KubeView.Volume volume) {
    String name = seen.member(volume.ordinal());
    Optional<KubeView.Pod> pod = seen.kube().pod(volume.ordinal());
    if (volume.ordinal() >= seen.kube().size() && pod.isPresent()) {
      return Plan.await(
          Operation.Type.ScaleIn, name, "AwaitPodGone", "waits until the pod is gone");
    }
    if (!volume.terminating()) {
      return Plan.act(
          new Action.DeleteVolume(volume.name(), volume.uid()),
          Operation.Type.ScaleIn,
          name,
          "DeleteVolume",
          "deletes the volume of %s, whose disk was removed".formatted(name));
    }
    return pod.filter(p -> !p.terminating())
        .map(p ->
            Plan.act(
                new Action.DeletePod(p.name(), p.uid()),
                Operation.Type.ScaleIn,
                name,
                "DeletePod",
                "ends the pod of %s, whose disk was removed".formatted(name)))
        .orElseGet(() ->
            Plan.await(
                Operation.Type.ScaleIn, name, "AwaitVolumeGone", "waits until the volume is gone"));
  }
}
