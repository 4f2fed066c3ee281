package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.ClusterDecision.refused;

import java.util.List;

/// Validates and plans a replica move that an administrator has requested with `kv shard move`.
record ManualMove(ClusterState state, int shard, Member source, Member target) {
  ClusterDecision decide(long nowMs) {
    String name = AdminCommands.name(shard);
    List<String> stores = state.storesOf(shard);
    if (!stores.contains(source.storeId())) {
      return refused(
          "NOT_A_REPLICA",
          "node %s holds no replica of shard %s; %s do",
          source.name(),
          name,
          state.nodesOf(shard));
    }
    if (stores.contains(target.storeId())) {
      return refused(
          "ALREADY_A_REPLICA", "node %s holds a replica of shard %s already", target.name(), name);
    }
    if (!target.takesReplicas()) {
      return refused("NODE_DRAINING", "node %s is draining", target.name());
    }
    if (crowdsZone()) {
      return refused(
          "TOO_FEW_ZONES", "shard %s would have two replicas in zone %s", name, target.zone());
    }
    Move move =
        Move.planned(state.nextId(), shard, source.storeId(), target.storeId(), "by hand", nowMs);
    return new ClusterDecision.Accepted(state.withPlanned(List.of(move)));
  }

  private boolean crowdsZone() {
    return !source.zone().equals(target.zone())
        && state.storesOf(shard).stream()
            .filter(store -> !store.equals(source.storeId()))
            .flatMap(store -> state.store(store).stream())
            .anyMatch(other -> other.zone().equals(target.zone()));
  }
}
