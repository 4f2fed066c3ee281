package io.ringhold.server.cluster;

import io.ringhold.ring.Sharding;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The rules for the document of a cluster that was recovered from a lost majority (ADR 48).

public final class RecoveredCluster {
  /// A recovery adds this to the epoch and the next id, so that both exceed any in lost documents.
  private static final long GAP = 1_000_000;

  private static final String REASON = "restore replicas";

  private RecoveredCluster() {}

  /// Returns the recovered cluster's first document, with moves that replicate each shard again.
  ///
  /// @param holders the disk with the only replica of each shard, beginning with the meta group
  public static ClusterState first(
      ClusterState old,
      String clusterId,
      Set<String> survivors,
      Sharding sharding,
      List<String> holders,
      long nowMs) {
    // A disk that waited is left out, so that it joins like any empty one.
    List<Member> members =
        old.members().stream()
            .filter(member -> member.state() != Member.State.WAITING)
            .map(member ->
                member.in(
                    survivors.contains(member.storeId())
                        ? Member.State.ACTIVE
                        : Member.State.REMOVED))
            .toList();
    var state =
        new ClusterState(
            old.cluster(),
            clusterId,
            Stream.concat(old.recoveredFrom().stream(), Stream.of(old.clusterId())).toList(),
            old.epoch() + GAP,
            old.featureLevel(),
            old.replication(),
            members,
            holders.stream().skip(1).map(List::of).toList(),
            sharding,
            List.of(holders.getFirst()),
            old.keyspaces(),
            old.access(),
            MoveQueue.NONE.limited(old.moves().atOnce(), old.moves().bytesPerSecond()),
            null,
            old.nextId() + GAP);
    return AvailablePlacement.follow(RebalancePlanner.planned(state, REASON, nowMs));
  }

  /// Returns the document with moves planned, if a recovered cluster's shards lack replicas, a node
  /// holds none, and no move or split is open. Otherwise it returns empty.
  public static Optional<ClusterState> regrown(ClusterState state, long nowMs) {
    boolean isDue =
        state.moves().open().isEmpty()
            && state.split() == null
            && wasRecovered(state)
            && state.placement().stream().anyMatch(stores -> stores.size() < state.replicasWanted())
            && state.active().stream()
                .anyMatch(member -> state.shardsOf(member.storeId()).isEmpty());
    return isDue ? Optional.of(RebalancePlanner.planned(state, REASON, nowMs)) : Optional.empty();
  }

  private static boolean wasRecovered(ClusterState state) {
    return state.nextId() > GAP;
  }

  /// Whether `heard` is the document of a cluster that was recovered from the cluster of `own`.
  /// Store ids are random, so only a recovery makes two clusters share one.
  public static boolean supersedes(ClusterState heard, ClusterState own) {
    return !heard.clusterId().equals(own.clusterId())
        && heard.epoch() > own.epoch()
        // A disk that was given up must not stop a healthy cluster, however often it is recovered.
        && heard.belonging().noneMatch(member -> own.has(member.storeId(), Member.State.REMOVED))
        && own.belonging().anyMatch(member -> heard.store(member.storeId()).isPresent());
  }
}
