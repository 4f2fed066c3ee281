package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.ClusterDecision.refused;

import java.util.List;

/// Validates and plans a replica move that an administrator has requested with `kv shard move`.
record ManualMove(ClusterState state, int shard, Member giver, Member taker) {
  ClusterDecision decide(long nowMs) {
    String name = AdminCommands.name(shard);
    List<String> stores = state.storesOf(shard);
    if (!stores.contains(giver.storeId())) {
      return refused(
          "NOT_A_REPLICA",
          "node %s holds no replica of shard %s; %s do",
          giver.name(),
          name,
          state.nodesOf(shard));
    }
    if (stores.contains(taker.storeId())) {
      return refused(
          "ALREADY_A_REPLICA", "node %s holds a replica of shard %s already", taker.name(), name);
    }
    if (!taker.takesReplicas()) {
      return refused("NODE_DRAINING", "node %s is draining", taker.name());
    }
    if (crowdsZone()) {
      return refused(
          "TOO_FEW_ZONES", "shard %s would have two replicas in zone %s", name, taker.zone());
    }
    Move move =
        Move.planned(state.nextId(), shard, giver.storeId(), taker.storeId(), "by hand", nowMs);
    return new ClusterDecision.Accepted(state.withPlanned(List.of(move)));
  }

  private boolean crowdsZone() {
    return !giver.zone().equals(taker.zone())
        && state.storesOf(shard).stream()
            .filter(store -> !store.equals(giver.storeId()))
            .flatMap(store -> state.store(store).stream())
            .anyMatch(other -> other.zone().equals(taker.zone()));
  }
}
