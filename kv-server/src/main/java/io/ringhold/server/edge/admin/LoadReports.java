package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.HealthResponse;
import io.ringhold.api.admin.v1.ReplicaStatus;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Demand;
import io.ringhold.server.cluster.Health;
import io.ringhold.server.cluster.HotShards;
import io.ringhold.server.cluster.Loads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/// The way of a replica's load into its node's status, from a survey into [Loads], and from there
/// into the health.
final class LoadReports {
  private LoadReports() {}

  static void add(Demand demand, ReplicaStatus.Builder status) {
    for (Demand.Minute minute : demand.minutes()) {
      status.addLoadBuilder().setReads(minute.reads()).setWrites(minute.writes());
    }
    demand.border().ifPresent(status::setLoadBorder);
  }

  /// @param health has the meta group, and then all shards
  static void add(Loads loads, HealthResponse.Builder health) {
    for (int shard = 0; shard < loads.shards().size(); shard++) {
      Demand demand = loads.shards().get(shard).demand();
      if (!demand.minutes().isEmpty()) {
        health
            .getShardsBuilder(shard - ClusterState.META)
            .getLoadBuilder()
            .setRequestsPerSecond(demand.latest());
      }
    }
    for (HotShards.Verdict hot : HotShards.of(loads, 0)) {
      health
          .getShardsBuilder(hot.shard() - ClusterState.META)
          .getLoadBuilder()
          .setHot(true)
          .setWhy("it is " + hot.words());
    }
  }

  static Loads of(Survey survey, Health.Level level) {
    ClusterState state = survey.state();
    Map<String, Long> room = new HashMap<>();
    Map<Integer, List<ReplicaStatus>> replicas = new HashMap<>();
    survey
        .byStore()
        .forEach((store, status) -> {
          if (status.getReady()) {
            // A fifth of each disk stays free, for compactions and new data.
            room.put(store, status.getDiskFreeBytes() - status.getDiskTotalBytes() / 5);
          }
          for (ReplicaStatus replica : status.getReplicasList()) {
            if (state.isPlaced(replica.getShard(), store)) {
              replicas.computeIfAbsent(replica.getShard(), _ -> new ArrayList<>()).add(replica);
            }
          }
        });
    return new Loads(
        state,
        IntStream.range(0, state.shards())
            .mapToObj(shard -> shard(replicas.getOrDefault(shard, List.of())))
            .toList(),
        room,
        level == Health.Level.WHOLE);
  }

  /// The smallest replica wavers least between compactions.
  private static Loads.Shard shard(List<ReplicaStatus> replicas) {
    return Loads.Shard.of(
        replicas.stream()
            .filter(ReplicaStatus::hasOwnBytes)
            .mapToLong(ReplicaStatus::getOwnBytes)
            .min(),
        replicas.stream().map(LoadReports::demand).toList());
  }

  private static Demand demand(ReplicaStatus replica) {
    return new Demand(
        replica.getLoadList().stream()
            .map(minute -> new Demand.Minute(minute.getReads(), minute.getWrites()))
            .toList(),
        replica.hasLoadBorder() ? OptionalLong.of(replica.getLoadBorder()) : OptionalLong.empty());
  }
}
