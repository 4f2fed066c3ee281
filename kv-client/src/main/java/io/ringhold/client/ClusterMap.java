package io.ringhold.client;

import io.ringhold.ring.Sharding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Which nodes a cluster has and who leads which shard, as one node knew it.
///
/// @param cluster the name of the cluster
/// @param epoch the version of the placement; it moves with each change of replicas, not of leaders
/// @param shards in the order of their numbers, from 0
/// @param sharding which keys belong to which shard
public record ClusterMap(
    String cluster, long epoch, List<Node> nodes, List<Shard> shards, Sharding sharding) {
  public ClusterMap {
    nodes = List.copyOf(nodes);
    shards = List.copyOf(shards);
  }

  /// A node's name and address.
  ///
  /// @param address host:port of its gRPC service
  public record Node(String name, String address) {}

  /// A shard's replicas and leader.
  ///
  /// @param replicas names of the nodes that hold a replica
  /// @param leader name of the leading node; null when the answering node knew of none
  /// @param term the Raft term in which it leads
  public record Shard(int shard, List<String> replicas, @Nullable String leader, long term) {
    public Shard {
      replicas = List.copyOf(replicas);
    }

    private Shard moreRecent(Shard other) {
      return other.term > term || (other.term == term && other.leader != null) ? other : this;
    }
  }

  public int shardOf(byte[] key) {
    return sharding.shardOf(key);
  }

  public Optional<Node> node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
  }

  /// The leading node of a shard, if one is known.
  public Optional<Node> leaderOf(int shard) {
    return Optional.ofNullable(shards.get(shard).leader()).flatMap(this::node);
  }

  /// Guesses the leader of a shard for which no Raft term is known yet; empty for any other shard.
  /// It is the node named `guess` if that holds a replica, or else the first replica's node.
  Optional<Node> guessedLeaderOf(int shard, String guess) {
    Shard known = shards.get(shard);
    if (known.term() != 0 || known.replicas().isEmpty()) {
      return Optional.empty();
    }
    return node(known.replicas().contains(guess) ? guess : known.replicas().get(0));
  }

  ClusterMap withLeader(int shard, @Nullable String leader) {
    var changed = new ArrayList<>(shards);
    var old = shards.get(shard);
    changed.set(shard, new Shard(shard, old.replicas(), leader, old.term()));
    return new ClusterMap(cluster, epoch, nodes, changed, sharding);
  }

  // A lagging node's map must not undo what a newer map has already told the client.
  ClusterMap updatedBy(ClusterMap news) {
    var newer = news.epoch >= epoch ? news : this;
    if (!news.cluster.equals(cluster)) {
      return news;
    }
    // A split adds a shard at the end. The others keep their numbers and their leaders.
    var merged = new ArrayList<>(newer.shards);
    for (int shard = 0; shard < Math.min(shards.size(), news.shards.size()); shard++) {
      var leading = shards.get(shard).moreRecent(news.shards.get(shard));
      var replicas = newer.shards.get(shard).replicas();
      merged.set(shard, new Shard(shard, replicas, leading.leader, leading.term));
    }
    return new ClusterMap(cluster, newer.epoch, newer.nodes, merged, newer.sharding);
  }
}
