package io.ringhold.client;

import io.ringhold.api.admin.v1.Amount;
import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.ContentsResponse;
import io.ringhold.api.admin.v1.HealthResponse;
import io.ringhold.api.admin.v1.KeyspaceSize;
import io.ringhold.api.admin.v1.Member;
import io.ringhold.api.admin.v1.NodeHealth;
import io.ringhold.api.admin.v1.Quorums;
import io.ringhold.api.admin.v1.RebalanceResponse;
import io.ringhold.api.admin.v1.ReplicaHealth;
import io.ringhold.api.admin.v1.ShardHealth;
import io.ringhold.client.ClusterHealth.Level;
import io.ringhold.client.ClusterState.MemberState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts between the protobuf messages of the admin service and the API's records. The wire's
/// shard 4294967295, the meta group, is -1 as an `int`.
final class AdminProtoMapper {
  private AdminProtoMapper() {}

  static ClusterState cluster(ClusterResponse wire) {
    return new ClusterState(
        wire.getCluster(),
        wire.getClusterId(),
        wire.getEpoch(),
        wire.getFeatureLevel(),
        wire.getReplication(),
        wire.getMembersList().stream().map(AdminProtoMapper::member).toList(),
        wire.getShardsList().stream()
            .map(shard ->
                new ClusterState.Placed(shard.getShard(), List.copyOf(shard.getNodesList())))
            .toList(),
        List.copyOf(wire.getMetaVotersList()),
        wire.getMetaLeader(),
        wire.getKeyspacesList().stream().map(AdminProtoMapper::keyspace).toList(),
        wire.getMovesList().stream().map(AdminProtoMapper::move).toList(),
        wire.getMovesPaused(),
        wire.getMovesAtOnce(),
        wire.getBytesPerSecond());
  }

  private static ClusterState.Member member(Member wire) {
    return new ClusterState.Member(
        wire.getNode(),
        wire.getStoreId(),
        wire.getGrpcAddress(),
        wire.getRaftAddress(),
        wire.getZone(),
        wire.getVersion(),
        wire.getFeatureLevel(),
        state(wire.getState()),
        wire.getReplicas());
  }

  private static MemberState state(Member.State wire) {
    return switch (wire) {
      case ACTIVE -> MemberState.ACTIVE;
      case DRAINING -> MemberState.DRAINING;
      case MAINTENANCE -> MemberState.MAINTENANCE;
      case REMOVED -> MemberState.REMOVED;
      case WAITING -> MemberState.WAITING;
      case STATE_UNSPECIFIED, UNRECOGNIZED -> MemberState.UNKNOWN;
    };
  }

  static Keyspace keyspace(io.ringhold.api.admin.v1.Keyspace wire) {
    return new Keyspace(
        wire.getName(),
        wire.getId(),
        wire.getKeyBytesMax(),
        wire.getValueBytesMax(),
        size(wire.getQuota()),
        wire.hasUsed() ? size(wire.getUsed()) : null,
        wire.getFull(),
        wire.hasAvailable() ? available(wire.getAvailable()) : null);
  }

  private static Keyspace.Available available(Available wire) {
    Quorums quorums = wire.getQuorums();
    return new Keyspace.Available(
        Keyspace.Policy.valueOf(wire.getPolicy().name()),
        new Keyspace.Quorums(quorums.getN(), quorums.getR(), quorums.getW()),
        wire.getShardsList().stream().map(shard -> List.copyOf(shard.getNodesList())).toList(),
        wire.getShardsList().stream().anyMatch(Available.Shard::getChanging));
  }

  static Quorums quorums(Keyspace.Quorums quorums) {
    return Quorums.newBuilder().setN(quorums.n()).setR(quorums.r()).setW(quorums.w()).build();
  }

  private static Keyspace.Size size(KeyspaceSize wire) {
    return new Keyspace.Size(wire.getBytes(), wire.getKeys());
  }

  static Move.Plan plan(RebalanceResponse wire) {
    return new Move.Plan(
        wire.getEpoch(),
        wire.getMovesList().stream().map(AdminProtoMapper::move).toList(),
        wire.getSplits());
  }

  private static Move move(io.ringhold.api.admin.v1.Move wire) {
    return new Move(
        wire.getId(),
        wire.getShard(),
        given(wire.getFromNode()),
        given(wire.getToNode()),
        phase(wire.getPhase()),
        wire.getNote(),
        wire.getReason(),
        wire.getBytesDone(),
        wire.getBytesTotal(),
        wire.getPlannedAtMs(),
        wire.getEndedAtMs());
  }

  private static @Nullable String given(String text) {
    return text.isEmpty() ? null : text;
  }

  private static Move.Phase phase(io.ringhold.api.admin.v1.Move.Phase wire) {
    return switch (wire) {
      case PLANNED -> Move.Phase.PLANNED;
      case COPYING -> Move.Phase.COPYING;
      case SWAPPING -> Move.Phase.SWAPPING;
      case CLEANING -> Move.Phase.CLEANING;
      case DONE -> Move.Phase.DONE;
      case CANCELLED -> Move.Phase.CANCELLED;
      case PHASE_UNSPECIFIED, UNRECOGNIZED -> Move.Phase.UNKNOWN;
    };
  }

  static Contents contents(ContentsResponse answer) {
    Map<String, Contents.Amount> keyspaces = new TreeMap<>();
    answer
        .getKeyspacesList()
        .forEach(one -> keyspaces.put(one.getKeyspace(), amount(one.getAmount())));
    return new Contents(amount(answer.getTotal()), keyspaces);
  }

  private static Contents.Amount amount(Amount amount) {
    var accuracy =
        switch (amount.getAccuracy()) {
          case EXACT -> Contents.Accuracy.EXACT;
          case ESTIMATE, ACCURACY_UNSPECIFIED, UNRECOGNIZED -> Contents.Accuracy.ESTIMATE;
          case PARTIAL -> Contents.Accuracy.PARTIAL;
        };
    return new Contents.Amount(
        amount.getKeys(), amount.getBytes(), accuracy, Duration.ofMillis(amount.getAgeMs()));
  }

  static ClusterHealth health(HealthResponse wire) {
    return new ClusterHealth(
        level(wire.getLevel()),
        wire.getEpoch(),
        wire.getMapConfirmed(),
        wire.getNodesList().stream().map(AdminProtoMapper::node).toList(),
        wire.getShardsList().stream().map(AdminProtoMapper::shard).toList(),
        List.copyOf(wire.getAdviceList()));
  }

  private static Level level(HealthResponse.Level wire) {
    return switch (wire) {
      case WHOLE -> Level.WHOLE;
      case AT_RISK -> Level.AT_RISK;
      case UNAVAILABLE -> Level.UNAVAILABLE;
      case UNKNOWN, LEVEL_UNSPECIFIED, UNRECOGNIZED -> Level.UNKNOWN;
    };
  }

  private static ClusterHealth.Node node(NodeHealth wire) {
    return new ClusterHealth.Node(
        wire.getNode(),
        wire.getStoreId(),
        state(wire.getState()),
        wire.getAnswers(),
        wire.getReady(),
        wire.getWhy(),
        wire.getReplicas(),
        wire.getLeaders(),
        wire.getVersion());
  }

  static ShardLoad load(ShardHealth wire) {
    ShardHealth.Load load = wire.getLoad();
    return new ShardLoad(
        wire.getShard(), load.getRequestsPerSecond(), load.getHot(), load.getWhy());
  }

  private static ClusterHealth.Shard shard(ShardHealth wire) {
    return new ClusterHealth.Shard(
        wire.getShard(),
        level(wire.getLevel()),
        wire.getLeader(),
        wire.getReplicasList().stream().map(AdminProtoMapper::replica).toList(),
        wire.getWhy());
  }

  private static ClusterHealth.Replica replica(ReplicaHealth wire) {
    return new ClusterHealth.Replica(
        wire.getNode(), wire.getVoter(), wire.getAnswers(), wire.getLag(), wire.getProblem());
  }
}
