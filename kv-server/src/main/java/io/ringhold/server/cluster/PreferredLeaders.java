package io.ringhold.server.cluster;

import java.util.List;
import java.util.stream.Stream;

/// Chooses the replicas that should lead a shard now, given maintenance and open moves.
public final class PreferredLeaders {
  private PreferredLeaders() {}

  /// The first one of the placement that stays and is in service. While replicas are moved to that
  /// one it is busy, and cold if it is new; then the shard stays with whoever leads it. To prefer
  /// the next one would pile all shards on the few nodes that get no replicas.
  ///
  /// A node in maintenance must lead nothing, even if that first one is down. So while one of the
  /// shard's nodes is in maintenance, the list names all that are in service, the best first.
  public static List<String> of(ClusterState state, int shard) {
    List<String> stores = state.storesOf(shard);
    Stream<String> inService =
        stores.stream()
            .filter(store -> state.has(store, Member.State.ACTIVE))
            .filter(store -> !isSwappedOut(state, shard, store));
    return stores.stream().anyMatch(store -> state.has(store, Member.State.MAINTENANCE))
        ? inService.toList()
        : inService.limit(1).filter(store -> !isBusy(state, store)).toList();
  }

  private static boolean isBusy(ClusterState state, String store) {
    return state.moves().open().stream().anyMatch(move -> store.equals(move.to()));
  }

  /// It passes its leadership on for the swap, and must not get it back before that.
  private static boolean isSwappedOut(ClusterState state, int shard, String store) {
    return state
        .moves()
        .of(shard)
        .anyMatch(move -> move.phase() == Move.Phase.SWAPPING && store.equals(move.from()));
  }
}
