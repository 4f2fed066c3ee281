package io.ringhold.operator.plan;

import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.KvView.Level;
import io.ringhold.operator.observe.KvView.State;
import io.ringhold.operator.observe.ObservedState;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Plans the removal of members: lost ones first, otherwise the highest ordinal, as a StatefulSet
/// requires. The cluster drains the disk and confirms its removal before the pod is deleted, and
/// the pod is gone before its volume is deleted.
final class ScaleIn {
  private ScaleIn() {}

  /// Continues a member's removal, or undoes its drain if the spec no longer asks for the removal.
  static Optional<Plan> underWay(ObservedState seen) {
    return strayMember(seen)
        .or(() -> takeBack(seen))
        .or(() -> next(seen).filter(ordinal -> hasBegun(seen, ordinal)).map(i -> take(seen, i)));
  }

  static Optional<Plan> begin(ObservedState seen) {
    return next(seen)
        .filter(ordinal -> !awaitsFewerReplicas(seen, ordinal))
        .map(ordinal -> take(seen, ordinal));
  }

  /// Whether this member's drain must wait until the replication factor has been lowered, so that
  /// it does not copy surplus replicas. A lost member does not wait.
  private static boolean awaitsFewerReplicas(ObservedState seen, int ordinal) {
    return Replication.isLowering(seen)
        && Planner.known(seen).member(seen.member(ordinal)).isPresent()
        && !MemberLoss.isLost(seen, ordinal);
  }

  private static Optional<Integer> next(ObservedState seen) {
    int size = seen.kube().size();
    return size <= seen.spec().replicas
        ? Optional.empty()
        : IntStream.range(0, size)
            .boxed()
            .filter(ordinal -> MemberLoss.isLost(seen, ordinal))
            .findFirst()
            .or(() -> Optional.of(size - 1));
  }

  /// Plans to grow the stateful set to include a silent member beyond its size, so that it can be
  /// drained. This follows a manual scale-down, or recreating the resource with fewer replicas.
  private static Optional<Plan> strayMember(ObservedState seen) {
    int highest =
        Planner.known(seen).belonging().stream()
            .filter(member -> ResourceNames.isMember(seen.cluster(), member.name()))
            // A member that answers without a pod of ours is run by somebody else.
            .filter(member -> !member.answers())
            .mapToInt(member -> ResourceNames.ordinal(member.name()))
            .max()
            .orElse(-1);
    return highest >= seen.kube().size()
        ? Optional.of(
            Plan.act(
                new Action.Apply(ObjectSync.sized(seen, highest + 1)),
                Operation.Type.Repair,
                seen.member(highest),
                "RestorePods",
                "%s belongs to the cluster and has no pod: it gets one"
                    .formatted(seen.member(highest))))
        : Optional.empty();
  }

  private static Optional<Plan> takeBack(ObservedState seen) {
    KvView.Known kv = Planner.known(seen);
    return kv.members().stream()
        .filter(member -> isDrainedByUs(seen, member) && !hasToGo(seen, member))
        .findFirst()
        .map(member ->
            Plan.act(
                new Action.UndrainMember(member.name(), kv.epoch()),
                Operation.Type.ScaleIn,
                member.name(),
                "TakeBack",
                "%s stays after all".formatted(member.name())));
  }

  private static boolean hasToGo(ObservedState seen, KvView.Member member) {
    int ordinal = ResourceNames.ordinal(member.name());
    return ordinal >= seen.spec().replicas
        || (seen.kube().size() > seen.spec().replicas && MemberLoss.isLost(seen, ordinal));
  }

  /// Whether the operator began this member's drain. A person may also drain a member.
  private static boolean isDrainedByUs(ObservedState seen, KvView.Member member) {
    return member.state() == State.DRAINING && seen.status().draining.contains(member.storeId());
  }

  /// Returns a plan that only reports a member that a person drains. The operator does not undo it.
  static Optional<Plan> byHand(ObservedState seen) {
    return Planner.known(seen).members().stream()
        .filter(member -> member.state() == State.DRAINING)
        .findFirst()
        .map(member ->
            Plan.idle(
                Operation.Type.Maintenance,
                member.name(),
                "Drained",
                "%s was drained by hand; to let it serve again: kv node undrain %s"
                    .formatted(member.name(), member.name())));
  }

  private static boolean hasBegun(ObservedState seen, int ordinal) {
    KvView.Known kv = Planner.known(seen);
    String name = seen.member(ordinal);
    return kv.member(name)
        .map(member -> member.state() == State.DRAINING)
        .orElseGet(() -> kv.wasRemoved(name));
  }

  private static Plan take(ObservedState seen, int ordinal) {
    KvView.Known kv = Planner.known(seen);
    String name = seen.member(ordinal);
    KvView.Member member = kv.member(name).orElse(null);
    if (member == null && kv.isStillNeeded(name)) {
      return await(name, "Draining", "waits until the shards of %s have moved".formatted(name));
    }
    if (member == null) {
      return kv.waiting(name).isPresent() || kv.wasRemoved(name) || neverJoined(seen, ordinal)
          ? shrink(seen, ordinal)
          : await(name, "AwaitJoined", "waits until %s has joined the cluster".formatted(name));
    }
    if (member.state() == State.ACTIVE) {
      return drain(seen, member, MemberLoss.isLost(seen, ordinal));
    }
    if (member.replicas() > 0 || kv.moves() > 0) {
      return await(
          name,
          "Draining",
          "drains %s: replicas left: %d, moves to go: %d"
              .formatted(name, member.replicas(), kv.moves()));
    }
    boolean lost = MemberLoss.isLost(seen, ordinal);
    long available = LastReplicaGuard.shardsOn(kv, name).count();
    if (available > 0 && !lost) {
      return await(
          name, "Draining", "drains %s: AVAILABLE replicas left: %d".formatted(name, available));
    }
    Optional<String> danger = LastReplicaGuard.danger(kv, name);
    if (danger.isPresent()) {
      return DiskReplacement.blocked(
          name, "%s is lost, and stays: %s".formatted(name, danger.get()));
    }
    return Plan.act(
        lost
            ? new Action.ReplaceMember(name, others(kv, name).getFirst(), kv.epoch())
            : new Action.RemoveMember(name, kv.epoch()),
        Operation.Type.ScaleIn,
        name,
        "Remove",
        "removes %s from the cluster: it is drained".formatted(name));
  }

  private static Plan drain(ObservedState seen, KvView.Member member, boolean lost) {
    KvView.Known kv = Planner.known(seen);
    String name = member.name();
    int left = others(kv, name).size();
    if (left < kv.replication()) {
      return await(
          name,
          "AwaitMembers",
          "%s cannot go yet: each shard has %d replicas, and only %d other members serve"
              .formatted(name, kv.replication(), left));
    }
    if (kv.level() != Level.WHOLE && !lost) {
      return await(name, "AwaitWhole", "waits until every shard is whole before it drains " + name);
    }
    String message =
        lost
            ? "%s is lost, so it goes first: the others take its replicas over".formatted(name)
            : "drains %s: its replicas move to the others".formatted(name);
    // The status records the drain first, so that it can be undone whatever happens in between.
    return seen.status().draining.contains(member.storeId())
        ? Plan.act(
            new Action.DrainMember(name, kv.epoch()),
            Operation.Type.ScaleIn,
            name,
            "Drain",
            message)
        : await(name, "Drain", message);
  }

  private static List<String> others(KvView.Known kv, String name) {
    return kv.members().stream()
        .filter(member -> member.state() == State.ACTIVE && !member.name().equals(name))
        .map(KvView.Member::name)
        .toList();
  }

  private static Plan await(String name, String step, String message) {
    return Plan.await(Operation.Type.ScaleIn, name, step, message);
  }

  /// Whether the pod is missing or unready. The caller takes that for a pod that never joined.
  private static boolean neverJoined(ObservedState seen, int ordinal) {
    return seen.kube().pod(ordinal).filter(KubeView.Pod::ready).isEmpty();
  }

  private static Plan shrink(ObservedState seen, int to) {
    return Plan.act(
        new Action.Shrink(ObjectSync.sized(seen, to)),
        Operation.Type.ScaleIn,
        seen.member(to),
        "DeletePod",
        "ends the pod of %s, which is no member any more".formatted(seen.member(to)));
  }
}
