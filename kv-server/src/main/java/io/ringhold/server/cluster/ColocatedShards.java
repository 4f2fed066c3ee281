package io.ringhold.server.cluster;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Two or more shards that have their replicas on the same disks, which hold no other shard. So one
/// node could lead them all, and the load of these nodes is the load of these shards.
///
/// @param stores the store ids of those disks
record ColocatedShards(ClusterState state, List<String> stores, List<Integer> shards) {
  /// Returns all such groups of shards that have more than one replica.
  static List<ColocatedShards> of(ClusterState state) {
    Map<String, Long> replicas =
        state.placement().stream()
            .flatMap(List::stream)
            .collect(Collectors.groupingBy(store -> store, Collectors.counting()));
    return IntStream.range(0, state.shards())
        .boxed()
        .collect(
            Collectors.groupingBy(
                shard -> Set.copyOf(state.storesOf(shard)),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .map(shards -> new ColocatedShards(state, state.storesOf(shards.getFirst()), shards))
        .filter(group -> group.shards().size() > 1 && group.stores().size() > 1)
        .filter(group ->
            group.stores().stream()
                .allMatch(store -> replicas.getOrDefault(store, 0L) == group.shards().size()))
        .toList();
  }

  /// Returns the disk that is the preferred leader of most of these shards.
  String mainLeader() {
    return Collections.max(stores, Comparator.comparingLong(this::shardsLedBy));
  }

  boolean haveOneLeader() {
    return shardsLedBy(mainLeader()) == shards.size();
  }

  /// Whether the main leader has no more shards than it would have if they were dealt out evenly.
  boolean areSpread() {
    return shardsLedBy(mainLeader()) <= Math.ceilDiv(shards.size(), stores.size());
  }

  private long shardsLedBy(String store) {
    return shards.stream().filter(shard -> state.storesOf(shard).getFirst().equals(store)).count();
  }

  /// Returns the next document, in which the main leader is the preferred leader of all shards.
  ClusterState withOneLeader() {
    String leader = mainLeader();
    return withLeaders(_ -> leader);
  }

  /// Returns the next document, in which the disks take turns as preferred leaders.
  ClusterState withSpreadLeaders() {
    return withLeaders(position -> stores.get(position % stores.size()));
  }

  private ClusterState withLeaders(IntFunction<String> leaderByPosition) {
    ClusterState next = state;
    for (int i = 0; i < shards.size(); i++) {
      next = next.withPreferredLeader(shards.get(i), leaderByPosition.apply(i));
    }
    return next.asOneChangeOf(state);
  }
}
