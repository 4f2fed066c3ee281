package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.ringhold.operator.objects.DisruptionBudgets;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Closes the disruption budget while it would let a pod go that a shard needs.
///
/// The open budget is enough while the member that lacks something is not ready, as after a restart
/// or on a new disk. So drains rarely depend on the operator. But a member is ready with a damaged
/// replica, with an AVAILABLE one that is being filled, and while shards get more replicas.
final class EvictionGuard {
  private EvictionGuard() {}

  /// Plans to make the disruption budget refuse or allow evictions, if that has to change. In a
  /// paused cluster it never begins to refuse them, but still allows them again, or a pause could
  /// block drains for ever. Nothing changes while the cluster's state is unknown.
  static Optional<Plan> next(ObservedState seen) {
    HasMetadata open = DisruptionBudgets.open(seen.cluster());
    HasMetadata there = seen.kube().object(open).orElse(null);
    if (there == null
        || there.isMarkedForDeletion()
        || seen.cluster().isMarkedForDeletion()
        || !(seen.kv() instanceof KvView.Known kv)) {
      return Optional.empty();
    }
    boolean isClosed = DisruptionBudgets.isClosed(there);
    List<String> needed = members(seen).filter(kv::needs).toList();
    // A broken member that restarts may be ready at any moment. One that copies is not.
    boolean staysClosed = isClosed && !unready(seen).stream().allMatch(kv::copies);
    if (needed.isEmpty() || !(staysClosed || couldBeEvicted(seen, kv, needed))) {
      return isClosed
          ? Optional.of(
              write(seen, open, "AllowEvictions", "lets one pod be evicted at a time again"))
          : Optional.empty();
    }
    HasMetadata closed = DisruptionBudgets.closed(seen.cluster(), needed, exempt(seen, kv));
    String message =
        "refuses evictions, because shards are not whole and need " + String.join(", ", needed);
    return (seen.spec().paused && !isClosed) || ObjectSync.isAsWanted(seen, closed, there)
        ? Optional.empty()
        : Optional.of(write(seen, closed, "RefuseEvictions", message));
  }

  /// Whether the open budget, which allows one unavailable pod, could let a `needed` pod be
  /// evicted, now or soon: all other pods are ready, or a ready member has an outdated replica, or
  /// an unready one has an outdated AVAILABLE replica, which readiness does not wait for.
  private static boolean couldBeEvicted(ObservedState seen, KvView.Known kv, List<String> needed) {
    List<String> unready = unready(seen);
    return unready.isEmpty()
        || (unready.size() == 1 && needed.containsAll(unready))
        || members(seen)
            .anyMatch(name ->
                unready.contains(name) ? lagsInAvailable(kv, name) : lacksReplica(kv, name));
  }

  /// Whether a node of this name answers, even a new disk that is not admitted yet, and its replica
  /// of some AVAILABLE shard is incomplete or still catching up.
  private static boolean lagsInAvailable(KvView.Known kv, String name) {
    return kv.members().stream().anyMatch(member -> member.name().equals(name) && member.answers())
        && LastReplicaGuard.shardsOn(kv, name).anyMatch(shard -> !shard.current().contains(name));
  }

  /// Chooses a broken member that no shard needs and that may still be evicted, as a restart may
  /// repair it. It is empty if several pods are unready.
  private static Optional<String> exempt(ObservedState seen, KvView.Known kv) {
    List<String> unready = unready(seen);
    if (unready.size() > 1) {
      return Optional.empty();
    }
    Stream<String> withDeletedClaim =
        IntStream.range(0, seen.kube().size())
            .filter(seen.kube()::isDeleted)
            .mapToObj(seen::member);
    Stream<String> broken =
        unready.isEmpty()
            ? Stream.concat(withDeletedClaim, members(seen).filter(name -> lacksReplica(kv, name)))
            : unready.stream();
    return broken.filter(name -> !kv.needs(name)).findFirst();
  }

  private static boolean lacksReplica(KvView.Known kv, String name) {
    return lagsInAvailable(kv, name)
        || kv.health().stream()
            .anyMatch(shard -> shard.voters().contains(name) && !shard.current().contains(name));
  }

  private static Stream<String> members(ObservedState seen) {
    return IntStream.range(0, seen.kube().size()).mapToObj(seen::member);
  }

  private static List<String> unready(ObservedState seen) {
    return IntStream.range(0, seen.kube().size())
        .filter(i -> seen.kube().pod(i).filter(pod -> pod.ready() && !pod.terminating()).isEmpty())
        .mapToObj(seen::member)
        .toList();
  }

  /// Plans a write of the budget as a step of the running operation, whose start time thus stays.
  private static Plan write(ObservedState seen, HasMetadata budget, String step, String message) {
    var running = seen.status().operation;
    Operation.Type type =
        Stream.of(Operation.Type.values())
            .filter(one -> running != null && one.name().equals(running.type))
            .findFirst()
            .orElse(Operation.Type.Repair);
    return Plan.act(
        new Action.Apply(budget), type, running == null ? "" : running.target, step, message);
  }
}
