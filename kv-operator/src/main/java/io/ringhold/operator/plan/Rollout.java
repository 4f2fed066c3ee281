package io.ringhold.operator.plan;

import io.ringhold.operator.api.DeprecatedFields;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.KvView.Level;
import io.ringhold.operator.observe.ObservedState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Plans a rolling restart onto the newest pod template, or for volumes that grow only at a
/// restart. It takes one member at a time, and only while all shards are whole. Unready members go
/// first, the leader of the meta group last.
final class Rollout {
  private static final Duration START = Duration.ofMinutes(1);

  private Rollout() {}

  static Optional<Plan> next(ObservedState seen) {
    List<KubeView.Pod> old =
        seen.kube().pods().stream()
            .filter(pod -> ObjectSync.isOld(seen, pod) || VolumeExpansion.needsRestart(seen, pod))
            // Deleting such a pod would destroy its volume, which only DiskReplacement may decide.
            .filter(pod -> !seen.kube().isDeleted(pod.ordinal()))
            .toList();
    // A restart for a volume never waits, or it would hold up the steps that make shards whole.
    boolean mayWait = old.stream().anyMatch(pod -> ObjectSync.isOld(seen, pod));
    return old.isEmpty()
        ? Optional.empty()
        : Optional.of(next(seen, old))
            .filter(plan -> mayWait || !(plan.action() instanceof Action.Nothing));
  }

  private static Plan next(ObservedState seen, List<KubeView.Pod> old) {
    KvView.Known kv = Planner.known(seen);
    int all = seen.kube().size();
    long behind = old.stream().filter(pod -> ObjectSync.isOld(seen, pod)).count();
    String progress =
        behind > 0
            ? "%d of %d members are on the newest template".formatted(all - behind, all)
            : "%d of %d volumes need a restart to grow".formatted(old.size(), all);
    List<Plan> unready =
        old.stream()
            .filter(pod -> !pod.ready() && !copies(kv, pod))
            .map(pod -> unready(seen, pod, progress))
            .toList();
    if (!unready.isEmpty()) {
      return unready.stream()
          .filter(plan -> plan.action() instanceof Action.DeletePod)
          .findFirst()
          .orElseGet(unready::getFirst);
    }
    Optional<String> hindrance = hindrance(seen, kv);
    if (hindrance.isPresent()) {
      // A pod on a retained volume never becomes ready by itself.
      return RetainedDisks.blocking(seen)
          .orElseGet(() ->
              Plan.await(
                  Operation.Type.Rollout,
                  target(seen),
                  isOverdue(seen) ? "Stuck" : "AwaitWhole",
                  "%s; waits: %s".formatted(progress, hindrance.get())));
    }
    KubeView.Pod pod =
        old.stream()
            .min(
                Comparator.comparing(
                        (KubeView.Pod p) -> VolumeExpansion.restartObstacle(seen, p).isPresent())
                    .thenComparingInt(p -> p.name().equals(kv.metaLeader()) ? 1 : 0)
                    .thenComparingInt(p -> leaders(kv, p))
                    .thenComparingInt(p -> -p.ordinal()))
            .orElseThrow();
    return VolumeExpansion.restartObstacle(seen, pod)
        .orElseGet(() ->
            Plan.act(
                new Action.EvictPod(pod.name(), pod.uid()),
                Operation.Type.Rollout,
                pod.name(),
                "Restart",
                "%s; restarts %s".formatted(progress, pod.name())));
  }

  /// Whether the pod's member is copying shards, so being unready is no reason to restart it early.
  private static boolean copies(KvView.Known kv, KubeView.Pod pod) {
    return kv.copies(pod.name());
  }

  /// Plans the restart of an unready pod, unless it has only just started, or answers and may have
  /// a vote that a shard needs. Restarting a pod that does not answer loses nothing more.
  private static Plan unready(ObservedState seen, KubeView.Pod pod, String progress) {
    if (pod.terminating() || pod.createdAt().plus(START).isAfter(seen.now())) {
      return awaitReady(pod, "%s; waits for %s".formatted(progress, pod.name()));
    }
    return Planner.known(seen)
        .member(pod.name())
        .filter(KvView.Member::answers)
        .filter(_ -> !isWholeWithOneReplica(seen))
        .flatMap(member -> MemberLoss.danger(seen, member.name()))
        .map(danger ->
            awaitReady(
                pod,
                "%s; %s is not ready, and is not restarted now, because %s"
                    .formatted(progress, pod.name(), danger)))
        .orElseGet(() ->
            Plan.act(
                new Action.DeletePod(pod.name(), pod.uid()),
                Operation.Type.Rollout,
                pod.name(),
                "Restart",
                "%s; restarts %s, which is not ready".formatted(progress, pod.name())));
  }

  /// Whether the replication factor is 1, all shards are healthy, none moves and no pod is ending.
  /// An unready pod then restarts, as no safer moment will come and its sidecar may need the fix.
  private static boolean isWholeWithOneReplica(ObservedState seen) {
    KvView.Known kv = Planner.known(seen);
    return kv.replication() == 1
        && kv.level() == Level.WHOLE
        && kv.moves() == 0
        && seen.kube().pods().stream().noneMatch(KubeView.Pod::terminating);
  }

  private static Plan awaitReady(KubeView.Pod pod, String message) {
    return Plan.await(Operation.Type.Rollout, pod.name(), "AwaitReady", message);
  }

  private static Optional<String> hindrance(ObservedState seen, KvView.Known kv) {
    for (int i = 0; i < seen.kube().size(); i++) {
      String name = seen.member(i);
      Optional<KubeView.Pod> pod = seen.kube().pod(i);
      // For a pod that copies, the shard's health gives a better message: how far the copy is.
      boolean isExplained = kv.level() != Level.WHOLE && pod.filter(p -> copies(kv, p)).isPresent();
      if (!isExplained && pod.filter(p -> p.ready() && !p.terminating()).isEmpty()) {
        return Optional.of(
            name
                + " is not ready"
                + pod.map(KubeView.Pod::stuck).map(why -> " (" + why + ")").orElse(""));
      }
    }
    if (kv.level() != Level.WHOLE) {
      return kv.health().stream()
          .filter(shard -> shard.level() != Level.WHOLE)
          .findFirst()
          .map(shard -> "shard %s: %s".formatted(shard.label(), shard.why()))
          .or(() -> Optional.of(kv.adviceOr("not every member is well")));
    }
    return kv.moves() > 0
        ? Optional.of("shards move, %d to go".formatted(kv.moves()))
        : Optional.empty();
  }

  private static String target(ObservedState seen) {
    var operation = seen.status().operation;
    return operation != null && operation.type.equals(Operation.Type.Rollout.name())
        ? operation.target
        : "";
  }

  private static boolean isOverdue(ObservedState seen) {
    var operation = seen.status().operation;
    return operation != null
        && operation.type.equals(Operation.Type.Rollout.name())
        && Instant.parse(DeprecatedFields.stepTime(operation))
            .plus(DeprecatedFields.readyTimeout(seen.spec()))
            .isBefore(seen.now());
  }

  private static int leaders(KvView.Known kv, KubeView.Pod pod) {
    return kv.member(pod.name()).map(KvView.Member::leaders).orElse(0);
  }
}
