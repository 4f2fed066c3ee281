package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.ClusterDecision.refused;

import io.ringhold.ring.Zones;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Validates and plans a change of the number of replicas, as `kv replication` requests it.
///
/// The result is the new number and ordinary moves, which older builds can carry out too. So it
/// needs no feature level.
record ReplicationChange(
    ClusterState state, int replicas, AdminCommands.Facts facts, Map<Integer, Long> shardBytes) {
  private static final Set<Integer> ALLOWED = Set.of(1, 3, 5, 7);
  private static final String REASON = "replication";

  /// The fewest zones over which a shard can be spread so that it survives the loss of any one.
  private static final int ZONES_TO_SURVIVE_ONE = 3;

  ClusterDecision decide(long nowMs) {
    if (!ALLOWED.contains(replicas)) {
      return refused("LIMIT_EXCEEDED", "a shard can have 1, 3, 5 or 7 replicas, not %d", replicas);
    }
    if (isPlannedAlready()) {
      return new ClusterDecision.Accepted(state);
    }
    ClusterState next =
        AdminCommands.on(state, nowMs)
            .cancelled(state.withReplication(replicas), ReplicationChange::isOwn);
    List<Member> holders = holders(next);
    return checkNodes(holders)
        .or(() -> checkZones(holders))
        .or(this::checkShards)
        .orElseGet(() -> plan(next, holders, nowMs));
  }

  private ClusterDecision plan(ClusterState next, List<Member> holders, long nowMs) {
    List<Move> moves = RebalancePlanner.even(next, holders, REASON, nowMs);
    return state.active().stream()
        .flatMap(member -> checkDisk(member, moves).stream())
        .findFirst()
        .orElseGet(
            () -> new ClusterDecision.Accepted(next.withPlanned(moves).asOneChangeOf(state)));
  }

  private static boolean isOwn(Move move) {
    return move.reason().equals(REASON);
  }

  private boolean isPlannedAlready() {
    List<List<String>> groups = RebalancePlanner.projected(state);
    return replicas == state.replication()
        && groups.getFirst().size() == RebalancePlanner.metaVotersWanted(state)
        && groups.stream().skip(1).allMatch(stores -> stores.size() == replicas);
  }

  /// Returns the members that may hold replicas; to lower the count, only ACTIVE ones that serve.
  private List<Member> holders(ClusterState next) {
    boolean lowers =
        RebalancePlanner.projected(next).stream()
            .skip(1)
            .anyMatch(stores -> stores.size() > replicas);
    return state.active().stream().filter(member -> !lowers || serves(member)).toList();
  }

  private boolean serves(Member member) {
    return member.state() == Member.State.ACTIVE && facts.serves(member.storeId());
  }

  private Optional<ClusterDecision> checkNodes(List<Member> holders) {
    return holders.size() >= replicas
        ? Optional.empty()
        : Optional.of(
            refused(
                "TOO_FEW_NODES",
                "%d replicas of each shard need as many nodes, and %d can hold them; nothing was changed. Add nodes, or bring them back into service: kv nodes",
                replicas,
                holders.size()));
  }

  private Optional<ClusterDecision> checkZones(List<Member> holders) {
    long zones = AdminCommands.zones(state.active());
    int inOneZone = Zones.replicasMax(holders.stream().map(Member::asDisk).toList(), replicas);
    boolean leavesZone = AdminCommands.zones(holders) < Math.min(replicas, zones);
    boolean dependsOnZone =
        replicas > 1 && zones >= ZONES_TO_SURVIVE_ONE && 2 * inOneZone > replicas;
    return leavesZone || dependsOnZone
        ? Optional.of(
            refused(
                "TOO_FEW_ZONES",
                "%d of the %d replicas of a shard would be in one zone; nothing was changed. Add nodes in the other zones, or bring them back into service: kv nodes",
                inOneZone,
                replicas))
        : Optional.empty();
  }

  private Optional<ClusterDecision> checkShards() {
    // The new shard of a split would get the old number of replicas, and no moves.
    if (state.split() != null) {
      return Optional.of(
          refused(
              "SPLIT_RUNNING",
              "a shard is being split; nothing was changed. Try again in a moment"));
    }
    if (!state.moves().open().stream().allMatch(ReplicationChange::isOwn)) {
      return Optional.of(
          refused(
              "MOVE_RUNNING",
              "replicas are being moved or rebuilt; nothing was changed. Wait for that: kv moves --watch"));
    }
    return facts.leaderless().isEmpty()
        ? Optional.empty()
        : Optional.of(
            refused(
                "QUORUM_LOST",
                "shards %s have no leader that could change their voters; nothing was changed. Bring their nodes back first: kv health",
                AdminCommands.names(facts.leaderless())));
  }

  private Optional<ClusterDecision> checkDisk(Member member, List<Move> moves) {
    List<Move> coming = moves.stream().filter(move -> member.storeId().equals(move.to())).toList();
    if (!coming.isEmpty() && !facts.serves(member.storeId())) {
      return Optional.of(
          refused(
              "NOT_PROVEN",
              "node %s does not answer or is still starting, so nothing proves that it has room for more replicas; nothing was changed. Start, drain or replace it first",
              member.name()));
    }
    long bytes = coming.stream().mapToLong(move -> shardBytes.getOrDefault(move.shard(), 0L)).sum();
    long free = facts.bytesFree().getOrDefault(member.storeId(), 0L);
    return bytes + bytes / 5 <= free
        ? Optional.empty()
        : Optional.of(
            refused(
                "TOO_LITTLE_DISK",
                "node %s would get %d bytes and has %d bytes free beyond its reserve, less than 1.2 times as much; nothing was changed. Enlarge its disk, or add nodes",
                member.name(),
                bytes,
                free));
  }
}
