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
  /// How a node answers one that introduces itself.
  sealed interface Welcome {
    /// @param state may not have let the newcomer in yet: see its state there
    record Heard(ClusterState state) implements Welcome {}

    record Refused(String why) implements Welcome {}

    record Silent(String why) implements Welcome {}
  }

  /// Introduces this node to the cluster, through any of its nodes.
  ///
  /// @param clusterId of the cluster that it belongs to; empty for a disk that wants to join
  Welcome introduce(String address, Member self, String clusterId);

  /// Tells the cluster that a replica on this node's disk is damaged and must be made anew.
  void reportDamage(Member self, int shard);

  /// The document that a node has, when it is newer than a known epoch.
  Optional<ClusterState> newerState(Member from, long knownEpoch);

  /// How a node stands to a shard.
  ///
  /// @param epoch of the document that this one goes by
  NextMoveStep.Replica replica(Member at, int shard, long epoch);

  /// The group of a shard, as the node that leads it knows it.
  GroupReport group(Member at, int shard);

  /// Asks a node for the groups of all shards that it leads.
  LeaderReport groups(Member at);

  /// What a node has counted of one keyspace in one shard.
  ///
  /// @param whole false while the first count has not ended
  /// @param age the count includes all writes that are older than this
  record Count(
      int keyspaceId, int shard, Arc arc, KeyspaceSize size, boolean whole, Duration age) {}

  /// Asks a node for its counts of these keyspaces in all shards that it leads. The list is empty
  /// when it does not answer. An older node adds the counts of other keyspaces.
  List<Count> counts(Member at, List<Integer> keyspaceIds);

  /// Free space on a node's disk; 0 when it does not answer.
  long freeBytes(Member at);

  /// How much a keyspace holds in one shard; empty when the node cannot say.
  Optional<KeyspaceSize> count(Member at, int shard, Arc arc, int keyspaceId);

  /// Asks the leader of a shard to change the voters.
  ///
  /// @return what is in the way; null when it is done
  @Nullable String changeVoters(
      Member leader,
      int shard,
      long fence,
      List<String> beforePeerIds,
      List<ShardGroup.Member> after);

  /// Asks the leader of a shard to split it.
  ///
  /// @return what is in the way; null when it is done, now or before
  @Nullable String split(Member leader, int shard, Command.Split order);

  /// Asks the leader of a shard to hand it over.
  ///
  /// @param toFit only to a replica that could serve at once, which may be another one
  /// @return what is in the way; null when it is done
  @Nullable String passLeadership(Member leader, int shard, String toPeerId, boolean toFit);
}
