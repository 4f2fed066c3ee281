package io.ringhold.client;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The members, shard placement, keyspaces and moves of a cluster, confirmed by its meta group.
///
/// @param epoch counts every change; a change that names an older one is refused
/// @param replication how many replicas each shard should have
/// @param metaVoters names of the nodes that vote in the meta group
/// @param metaLeader empty when the answering node knows none
/// @param moves the unfinished moves in the order in which they begin, then recently ended ones
/// @param bytesPerSecond the rate limit of each node that sends data for a move; 0 = no limit
public record ClusterState(
    String cluster,
    String clusterId,
    long epoch,
    int featureLevel,
    int replication,
    List<Member> members,
    List<Placed> shards,
    List<String> metaVoters,
    String metaLeader,
    List<Keyspace> keyspaces,
    List<Move> moves,
    boolean movesPaused,
    int movesAtOnce,
    long bytesPerSecond) {
  /// The shard number that stands for the meta group.
  public static final int META = -1;

  private static final int META_VOTERS_MAX = 5;

  public ClusterState {
    members = List.copyOf(members);
    shards = List.copyOf(shards);
    metaVoters = List.copyOf(metaVoters);
    keyspaces = List.copyOf(keyspaces);
    moves = List.copyOf(moves);
  }

  public enum MemberState {
    UNKNOWN,
    ACTIVE,
    DRAINING,
    /// The node keeps its replicas and votes, but leads no shard and gets no requests.
    MAINTENANCE,
    /// The node's disk was replaced or removed, and can never join again.
    REMOVED,
    /// The node's disk waits to be admitted to the cluster.
    WAITING
  }

  /// One disk of one node.
  ///
  /// @param replicas the number of replicas that are assigned to it
  public record Member(
      String node,
      String storeId,
      String grpcAddress,
      String raftAddress,
      String zone,
      String version,
      int featureLevel,
      MemberState state,
      int replicas) {
    /// Whether this member is part of the cluster: active, draining or in maintenance.
    public boolean isIn() {
      return switch (state) {
        case ACTIVE, DRAINING, MAINTENANCE -> true;
        case UNKNOWN, REMOVED, WAITING -> false;
      };
    }
  }

  /// The nodes that a shard is assigned to.
  ///
  /// @param nodes their names, with the preferred leader first
  public record Placed(int shard, List<String> nodes) {
    public Placed {
      nodes = List.copyOf(nodes);
    }
  }

  /// Returns the member with this node name, ignoring removed disks and those not yet admitted.
  public Optional<Member> member(String node) {
    return members.stream().filter(m -> m.node().equals(node) && m.isIn()).findFirst();
  }

  public List<Move> unfinishedMoves() {
    return moves.stream().filter(move -> !move.isOver()).toList();
  }

  /// Whether a change to this replication factor is done: it is set, each shard is assigned that
  /// many nodes, the meta group has at least that many voters (or 5), and all moves are over.
  public boolean hasReplication(int replicas) {
    return replication == replicas
        && unfinishedMoves().isEmpty()
        && metaVoters.size() >= Math.min(replicas, META_VOTERS_MAX)
        && shards.stream().allMatch(shard -> shard.nodes().size() == replicas);
  }

  /// Whether it is proven that a draining node holds nothing any more: no replica, no vote in the
  /// meta group, no part in a move.
  public boolean isDrained(String node) {
    return member(node)
            .filter(m -> m.state() == MemberState.DRAINING && m.replicas() == 0)
            .isPresent()
        && shards.stream().noneMatch(shard -> shard.nodes().contains(node))
        && keyspaces.stream()
            .flatMap(keyspace -> Stream.ofNullable(keyspace.available()))
            .flatMap(available -> available.shards().stream())
            .noneMatch(nodes -> nodes.contains(node))
        && !metaVoters.contains(node)
        && unfinishedMoves().stream().noneMatch(move -> move.concerns(node));
  }
}
