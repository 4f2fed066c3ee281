package io.ringhold.server.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Chooses the replicas that should lead a shard now, given maintenance and open moves.
public final class PreferredLeaders {
  private PreferredLeaders() {}

  /// Returns the preferred leaders of the meta group and of each shard.
  public static Map<Integer, List<String>> ofAll(ClusterState state) {
    Map<Integer, List<String>> preferred = new HashMap<>();
    for (int shard = ClusterState.META; shard < state.shards(); shard++) {
      preferred.put(shard, of(state, shard));
    }
    return preferred;
  }

  /// Returns the store ids of the disks that should lead the shard. Normally that is one: its first
  /// replica that is ACTIVE and not being removed. The list is empty while any move to that node is
  /// open, so the current leader stays; choosing the next replica would crowd leaders on few nodes.
  ///
  /// A node in maintenance must lead nothing, even if that first replica is down. So while one of
  /// the shard's nodes is in maintenance, the list has all such replicas, in placement order. Only
  /// then does the meta group have preferred leaders, as it has too little load to need balancing.
  static List<String> of(ClusterState state, int shard) {
    List<String> stores = state.storesOf(shard);
    Stream<String> inService =
        stores.stream()
            .filter(store -> state.has(store, Member.State.ACTIVE))
            .filter(store -> !isSwappedOut(state, shard, store));
    if (stores.stream().anyMatch(store -> state.has(store, Member.State.MAINTENANCE))) {
      return inService.toList();
    }
    return shard == ClusterState.META
        ? List.of()
        : inService.limit(1).filter(store -> !isBusy(state, store)).toList();
  }

  private static boolean isBusy(ClusterState state, String store) {
    return state.moves().open().stream().anyMatch(move -> store.equals(move.to()));
  }

  /// Whether a move is removing this disk from the voters, so that it must not lead the shard.
  private static boolean isSwappedOut(ClusterState state, int shard, String store) {
    return state
        .moves()
        .of(shard)
        .anyMatch(move -> move.phase() == Move.Phase.SWAPPING && store.equals(move.from()));
  }
}
