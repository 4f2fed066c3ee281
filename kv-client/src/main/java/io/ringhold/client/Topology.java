package io.ringhold.client;

import io.ringhold.ring.Sharding;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A [ClusterMap] under its earlier name.
///
/// @deprecated use [ClusterMap]
@Deprecated
public record Topology(
    String cluster, long epoch, List<Node> nodes, List<Shard> shards, Sharding sharding) {
  public Topology {
    nodes = List.copyOf(nodes);
    shards = List.copyOf(shards);
  }

  /// Creates the topology of a cluster in which no shard was split.
  public Topology(String cluster, long epoch, List<Node> nodes, List<Shard> shards) {
    this(cluster, epoch, nodes, shards, Sharding.equal(Math.max(1, shards.size())));
  }

  static Topology of(ClusterMap map) {
    return new Topology(
        map.cluster(),
        map.epoch(),
        map.nodes().stream().map(node -> new Node(node.name(), node.address())).toList(),
        map.shards().stream()
            .map(shard -> new Shard(shard.shard(), shard.replicas(), shard.leader(), shard.term()))
            .toList(),
        map.sharding());
  }

  /// The deprecated form of [ClusterMap.Node].
  public record Node(String name, String address) {}

  /// The deprecated form of [ClusterMap.Shard].
  public record Shard(int shard, List<String> replicas, @Nullable String leader, long term) {
    public Shard {
      replicas = List.copyOf(replicas);
    }
  }

  public int shardOf(byte[] key) {
    return sharding.shardOf(key);
  }

  public Optional<Node> node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
  }

  public Optional<Node> leaderOf(int shard) {
    return Optional.ofNullable(shards.get(shard).leader()).flatMap(this::node);
  }
}
