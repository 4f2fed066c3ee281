package io.ringhold.operator.plan;

import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.KvView.State;
import io.ringhold.operator.observe.ObservedState;
import java.util.List;
import java.util.Optional;

/// Moves members into and out of maintenance (`spec.maintenance`), where they lead no shard and are
/// not ready. Only repairs begin meanwhile, because the cluster has one member less to rely on.
final class Maintenance {
  private Maintenance() {}

  static Optional<Plan> next(ObservedState seen) {
    KvView.Known kv = Planner.known(seen);
    for (KvView.Member member : kv.belonging()) {
      boolean asked = seen.spec().maintenance.contains(member.name());
      if (asked && member.state() == State.ACTIVE) {
        return Optional.of(
            Plan.act(
                new Action.BeginMaintenance(member.name(), kv.epoch()),
                Operation.Type.Maintenance,
                member.name(),
                "Begin",
                "takes the leaderships off %s".formatted(member.name())));
      }
      if (!asked && member.state() == State.MAINTENANCE && !awaitsItsDisk(seen, member)) {
        return Optional.of(
            Plan.act(
                new Action.EndMaintenance(member.name(), kv.epoch()),
                Operation.Type.Maintenance,
                member.name(),
                "End",
                "lets %s serve again".formatted(member.name())));
      }
    }
    List<String> worked =
        kv.belonging().stream()
            .filter(member -> member.state() == State.MAINTENANCE)
            .map(KvView.Member::name)
            .toList();
    if (!worked.isEmpty() && seen.spec().maintenance.isEmpty()) {
      return Optional.of(
          Plan.await(
              Operation.Type.Maintenance,
              worked.getFirst(),
              "AwaitMember",
              "waits until %s answers, or has a new disk".formatted(worked.getFirst())));
    }
    return worked.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Plan.idle(
                Operation.Type.Maintenance,
                worked.getFirst(),
                "InMaintenance",
                "%s in maintenance; only repairs are made until spec.maintenance is empty"
                    .formatted(String.join(", ", worked))));
  }

  /// Whether a member's disk is lost, and any AVAILABLE keyspace of the cluster has N = 1. The
  /// member then stays in maintenance, so that no shard of such a keyspace moves back to it.
  private static boolean awaitsItsDisk(ObservedState seen, KvView.Member member) {
    int ordinal = ResourceNames.ordinal(member.name());
    return Planner.known(seen).available().stream().anyMatch(shard -> shard.n() == 1)
        && (MemberLoss.isLost(seen, ordinal)
            || (!member.answers() && seen.kube().isDeleted(ordinal)));
  }
}
