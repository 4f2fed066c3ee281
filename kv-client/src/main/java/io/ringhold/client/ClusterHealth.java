package io.ringhold.client;

import io.ringhold.client.ClusterState.MemberState;
import java.util.List;

/// The health report of a cluster, made by asking all its nodes.
///
/// @param mapConfirmed false if the meta group could not be asked, so that the report rests on the
///   responding node's last map
/// @param shards the health of each shard, with the meta group first
/// @param advice what to do, most urgent first
public record ClusterHealth(
    Level level,
    long epoch,
    boolean mapConfirmed,
    List<Node> nodes,
    List<Shard> shards,
    List<String> advice) {
  public ClusterHealth {
    nodes = List.copyOf(nodes);
    shards = List.copyOf(shards);
    advice = List.copyOf(advice);
  }

  public enum Level {
    WHOLE,
    /// The shard serves, but a replica is missing, unreachable, lagging or damaged.
    AT_RISK,
    /// The shard takes no writes: it has no majority or, if it is AVAILABLE, no complete replica.
    UNAVAILABLE,
    /// No node that would know the shard's state could be asked.
    UNKNOWN
  }

  /// The health of one node.
  ///
  /// @param why the node's problem; empty if it has none
  public record Node(
      String node,
      String storeId,
      MemberState state,
      boolean answers,
      boolean ready,
      String why,
      int replicas,
      int leaders,
      String version) {}

  /// The health of one shard.
  ///
  /// @param shard [ClusterState#META] for the meta group
  /// @param leader empty when none is known
  /// @param why the shard's problem; empty if it has none
  public record Shard(int shard, Level level, String leader, List<Replica> replicas, String why) {
    public Shard {
      replicas = List.copyOf(replicas);
    }
  }

  /// The health of one replica.
  ///
  /// @param voter whether it votes in the group, as the leader says
  /// @param lag entries behind the leader; -1 when unknown
  public record Replica(String node, boolean voter, boolean answers, long lag, String problem) {}
}
