package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.Available.Policy;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.KeyspaceSize;
import io.ringhold.api.admin.v1.Member;
import io.ringhold.api.admin.v1.Move;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.MoveLimits;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.Split;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.calls.MetaLeaderRouter;
import io.ringhold.server.node.ServingNode;
import org.jspecify.annotations.Nullable;

/// Reads the cluster document linearizably, and converts it to the messages of the admin API.
public final class ClusterStateMapper {
  private ClusterStateMapper() {}

  /// Returns how many shards the running split and those that follow it will add; 0 if none runs.
  static int splits(ClusterState state) {
    Split split = state.split();
    return split == null ? 0 : split.spreads() ? Math.max(1, Split.missing(state)) : 1;
  }

  static ClusterState confirmed(ServingNode node) throws InterruptedException {
    return MetaLeaderRouter.done(node.meta().confirmed(CallRunner.deadline()));
  }

  public static ClusterResponse of(ServingNode node) throws InterruptedException {
    ClusterState state = confirmed(node);
    ClusterResponse.Builder answer =
        ClusterResponse.newBuilder()
            .setCluster(state.cluster())
            .setClusterId(state.clusterId())
            .setEpoch(state.epoch())
            .setFeatureLevel(state.featureLevel())
            .setReplication(state.replication())
            .addAllMetaVoters(state.nodesOf(ClusterState.META))
            .setMetaLeader(node.name())
            .setMovesPaused(state.moves().paused())
            .setMovesAtOnce(MoveLimits.atOnce(state))
            .setMovesAtOnceAutomatic(state.moves().isAutomatic())
            .setBytesPerSecond(state.moves().bytesPerSecond())
            .setSplits(splits(state));
    state.members().forEach(member -> answer.addMembers(member(state, member)));
    var starts = state.sharding().starts();
    for (int shard = 0; shard < state.shards(); shard++) {
      answer
          .addShardsBuilder()
          .setShard(shard)
          .addAllNodes(state.nodesOf(shard))
          .setRingStart((starts.get(shard) >>> 1) / 0x1p63);
    }
    state.keyspaces().stream()
        .filter(keyspace -> !keyspace.dropped())
        .forEach(keyspace -> {
          Keyspace.Builder wire = keyspace(state, keyspace);
          node.controller().quotas().lastSize(keyspace).ifPresent(used -> wire.setUsed(size(used)));
          answer.addKeyspaces(wire);
        });
    for (var move : state.moves().open()) {
      Move.Builder open = move(state, move, node.controller().note(move));
      if (move.phase() == io.ringhold.server.cluster.Move.Phase.COPYING
          && copyProgress(node, state, move)
              instanceof NextMoveStep.Replica.Copying(var done, var total)) {
        open.setBytesDone(done).setBytesTotal(total);
      }
      answer.addMoves(open);
    }
    state.moves().ended().forEach(move -> answer.addMoves(move(state, move, "")));
    return answer.build();
  }

  private static NextMoveStep.@Nullable Replica copyProgress(
      ServingNode node, ClusterState state, io.ringhold.server.cluster.Move move) {
    return move.to() == null
        ? null
        : state
            .store(move.to())
            .map(at -> node.peerCalls().replica(at, move.shard(), state.epoch()))
            .orElse(null);
  }

  private static Member member(ClusterState state, io.ringhold.server.cluster.Member member) {
    return Member.newBuilder()
        .setNode(member.name())
        .setStoreId(member.storeId())
        .setGrpcAddress(member.grpcAddress())
        .setRaftAddress(member.raftAddress())
        .setZone(member.zone())
        .setVersion(member.version())
        .setFeatureLevel(member.featureLevel())
        .setState(state(member.state()))
        .setReplicas(
            (int)
                state.shardsOf(member.storeId()).stream()
                    .filter(shard -> shard != ClusterState.META)
                    .count())
        .build();
  }

  static Member.State state(io.ringhold.server.cluster.Member.State state) {
    return switch (state) {
      case ACTIVE -> Member.State.ACTIVE;
      case DRAINING -> Member.State.DRAINING;
      case MAINTENANCE -> Member.State.MAINTENANCE;
      case REMOVED -> Member.State.REMOVED;
      case WAITING -> Member.State.WAITING;
    };
  }

  static Keyspace.Builder keyspace(
      ClusterState state, io.ringhold.server.cluster.Keyspace keyspace) {
    Keyspace.Builder wire = Keyspace.newBuilder();
    if (keyspace.available() instanceof AvailableLayout(var policy, var quorums, _, var sets)) {
      var available = wire.getAvailableBuilder().setPolicy(Policy.valueOf(policy.name()));
      available.getQuorumsBuilder().setN(quorums.n()).setR(quorums.r()).setW(quorums.w());
      sets.forEach(set ->
          available
              .addShardsBuilder()
              .setChanging(set.isChanging())
              .addAllNodes(
                  set.members().stream()
                      .map(actor -> state.nameOf(actor.store()))
                      .sorted()
                      .toList()));
    }
    return wire.setName(keyspace.name())
        .setId(keyspace.id())
        .setKeyBytesMax(keyspace.keyBytesMax())
        .setValueBytesMax(keyspace.valueBytesMax())
        .setQuota(size(keyspace.quota()))
        .setFull(keyspace.full());
  }

  private static KeyspaceSize size(io.ringhold.server.cluster.KeyspaceSize size) {
    return KeyspaceSize.newBuilder().setBytes(size.bytes()).setKeys(size.keys()).build();
  }

  static Move.Builder move(ClusterState state, io.ringhold.server.cluster.Move move, String note) {
    return Move.newBuilder()
        .setId(move.id())
        .setShard(move.shard())
        .setFromNode(move.from() == null ? "" : state.nameOf(move.from()))
        .setToNode(move.to() == null ? "" : state.nameOf(move.to()))
        .setPhase(
            switch (move.phase()) {
              case PLANNED -> Move.Phase.PLANNED;
              case COPYING -> Move.Phase.COPYING;
              case SWAPPING -> Move.Phase.SWAPPING;
              case CLEANING -> Move.Phase.CLEANING;
              case DONE -> Move.Phase.DONE;
              case CANCELLED -> Move.Phase.CANCELLED;
            })
        .setNote(note)
        .setReason(move.reason())
        .setPlannedAtMs(move.plannedAtMs())
        .setEndedAtMs(move.endedAtMs());
  }
}
