package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.HealthResponse;
import io.ringhold.api.admin.v1.ReplicaStatus;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.HotShardSplitPolicy;
import io.ringhold.server.cluster.RaftHealth;
import io.ringhold.server.cluster.RequestRates;
import io.ringhold.server.cluster.ShardLoads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/// Converts shard load figures: writes a replica's request counts into its node's status, merges
/// all statuses into [ShardLoads], and adds rates and hot shards to the health report.
final class LoadReports {
  private LoadReports() {}

  static void add(RequestRates rates, ReplicaStatus.Builder status) {
    for (RequestRates.Minute minute : rates.minutes()) {
      status.addLoadBuilder().setReads(minute.reads()).setWrites(minute.writes());
    }
    rates.border().ifPresent(status::setLoadBorder);
  }

  /// @param health the report to extend; it lists the meta group first, and then all shards
  static void add(ShardLoads loads, HealthResponse.Builder health) {
    for (int shard = 0; shard < loads.shards().size(); shard++) {
      RequestRates rates = loads.shards().get(shard).demand();
      if (!rates.minutes().isEmpty()) {
        health
            .getShardsBuilder(shard - ClusterState.META)
            .getLoadBuilder()
            .setRequestsPerSecond(rates.latest());
      }
    }
    for (HotShardSplitPolicy.Verdict hot : HotShardSplitPolicy.of(loads, 0)) {
      health
          .getShardsBuilder(hot.shard() - ClusterState.META)
          .getLoadBuilder()
          .setHot(true)
          .setWhy("it is " + hot.words());
    }
  }

  static ShardLoads of(NodeStatusSurvey survey, RaftHealth.Level level) {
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
    return new ShardLoads(
        state,
        IntStream.range(0, state.shards())
            .mapToObj(shard -> shard(replicas.getOrDefault(shard, List.of())))
            .toList(),
        room,
        level == RaftHealth.Level.WHOLE);
  }

  /// Merges the load reports of a shard's replicas, with the smallest of their sizes as its size.
  private static ShardLoads.Shard shard(List<ReplicaStatus> replicas) {
    return ShardLoads.Shard.of(
        replicas.stream()
            .filter(ReplicaStatus::hasOwnBytes)
            .mapToLong(ReplicaStatus::getOwnBytes)
            .min(),
        replicas.stream().map(LoadReports::rates).toList());
  }

  private static RequestRates rates(ReplicaStatus replica) {
    return new RequestRates(
        replica.getLoadList().stream()
            .map(minute -> new RequestRates.Minute(minute.getReads(), minute.getWrites()))
            .toList(),
        replica.hasLoadBorder() ? OptionalLong.of(replica.getLoadBorder()) : OptionalLong.empty());
  }
}
