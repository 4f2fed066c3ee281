package io.ringhold.server.cluster;

import java.util.List;
import java.util.stream.Stream;

/// Chooses the replicas that should lead a shard now, given maintenance and open moves.
public final class PreferredLeaders {
  private PreferredLeaders() {}

  /// Returns the store id of the shard's preferred leader: its first replica that is in service and
  /// not being removed. The list is empty while replicas move to that node, which is busy then, so
  /// the current leader stays. Preferring the next replica would crowd all leaders on a few nodes.
  ///
  /// A node in maintenance must lead nothing, even if that first replica is down. So while one of
  /// the shard's nodes is in maintenance, the list names all that are in service, the best first.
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

  /// Whether a move is removing this disk from the voters, so that it must not lead the shard.
  private static boolean isSwappedOut(ClusterState state, int shard, String store) {
    return state
        .moves()
        .of(shard)
        .anyMatch(move -> move.phase() == Move.Phase.SWAPPING && store.equals(move.from()));
  }
}
