package io.ringhold.server.membership;

import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.Command;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The RPCs between nodes for joins, replica moves, splits and quotas. Every call has a timeout.
public interface ControlPlaneClient {
  /// The response to a node's registration.
  sealed interface Welcome {
    /// @param state the cluster document, in which the new node may still be waiting for admission
    record Heard(ClusterState state) implements Welcome {}

    record Refused(String why) implements Welcome {}

    record Silent(String why) implements Welcome {}
  }

  /// Registers this node with the cluster, through any of its nodes.
  ///
  /// @param clusterId the cluster that this node belongs to; empty for a disk that wants to join
  Welcome introduce(String address, Member self, String clusterId);

  /// Tells the cluster that a replica on this node's disk is damaged and must be rebuilt.
  void reportDamage(Member self, int shard);

  /// Fetches a node's cluster document, if it is newer than the known epoch.
  Optional<ClusterState> newerState(Member from, long knownEpoch);

  /// Asks a node for the state of its replica of a shard.
  ///
  /// @param epoch the epoch of the caller's document
  NextMoveStep.Replica replica(Member at, int shard, long epoch);

  /// Asks a node for the state of the Raft group of a shard that it leads.
  GroupReport group(Member at, int shard);

  /// Asks a node for the groups of all shards that it leads.
  LeaderReport groups(Member at);

  /// What a node has counted of one keyspace in one shard.
  ///
  /// @param whole false while the first count has not ended
  /// @param age the count includes all writes that are older than this
  record Count(
      int keyspaceId, int shard, Arc arc, KeyspaceSize size, boolean whole, Duration age) {}

  /// Asks a node for the sizes of these keyspaces in each shard that it leads. The list is empty if
  /// it does not answer. A node of an older version also returns other keyspaces.
  List<Count> counts(Member at, List<Integer> keyspaceIds);

  /// Returns the free space on a node's disk, or 0 if the node does not answer.
  long freeBytes(Member at);

  /// Returns the size of a node's disk, or 0 if the node does not answer or is too old to say.
  long totalBytes(Member at);

  /// Returns a keyspace's size in a shard that must own the hash range `arc`, or empty on failure.
  Optional<KeyspaceSize> count(Member at, int shard, Arc arc, int keyspaceId);

  /// Asks a shard's leader to change the voters to `after`, provided that they are `beforePeerIds`.
  ///
  /// @param fence the epoch of the decision; a shard that has seen a newer one refuses
  /// @return null if the change was made; else why it was refused, or why its outcome is unknown
  @Nullable String changeVoters(
      Member leader,
      int shard,
      long fence,
      List<String> beforePeerIds,
      List<ShardGroup.Member> after);

  /// Asks a shard's leader to split it. Returns null if it is split, by this call or an earlier
  /// one, and otherwise why the split was refused or not confirmed.
  @Nullable String split(Member leader, int shard, Command.Split order);

  /// Asks a shard's leader to transfer its leadership. Returns null on success, or else the reason.
  ///
  /// @param toFit if true, only a follower that can serve clients at once is chosen: `toPeerId` if
  ///   it can, and otherwise another one
  @Nullable String passLeadership(Member leader, int shard, String toPeerId, boolean toFit);
}
