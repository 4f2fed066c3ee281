package io.ringhold.operator.plan;

import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.observe.ObservedState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Keeps the volumes of the disks that a recovery has left out. The cluster lists them as removed,
/// like drained ones, but they may have the only copy of acknowledged writes.
public final class RetainedDisks {
  private RetainedDisks() {}

  /// Returns the store ids of the disks that a recovery left out, and whose volumes still exist.
  public static List<String> ids(ObservedState seen) {
    return seen.kube().volumes().stream()
        .<String>flatMap(volume -> Stream.ofNullable(volume.storeId()))
        .filter(id ->
            Recovery.isFirstSeen(seen)
                ? Planner.known(seen).belonging().stream().noneMatch(m -> m.storeId().equals(id))
                : seen.status().retainedDisks.contains(id))
        .sorted()
        .toList();
  }

  public static boolean contains(ObservedState seen, KubeView.Volume volume) {
    return !volume.terminating()
        && volume.storeId() instanceof String id
        && ids(seen).contains(id)
        && !seen.spec().replaceDisks.contains(id);
  }

  /// Returns a Blocked plan if a volume kept after a recovery prevents its member from joining.
  static Optional<Plan> blocking(ObservedState seen) {
    return seen.kube().volumes().stream()
        .filter(volume -> volume.ordinal() < seen.kube().size() && contains(seen, volume))
        .filter(volume -> Planner.known(seen).member(seen.member(volume.ordinal())).isEmpty())
        .findFirst()
        .map(volume ->
            Plan.idle(
                Operation.Type.Blocked,
                seen.member(volume.ordinal()),
                "DiskRetained",
                "the cluster was recovered without %s, which is kept because it may have writes that the cluster lacks. Its member can join only on an empty volume. To delete this one, add \"%s\" to spec.replaceDisks"
                    .formatted(volume.name(), volume.storeId())));
  }
}
