package io.ringhold.ring;

import java.util.Collection;
import java.util.stream.Collectors;

/// The rules for spreading the replicas of a shard over availability zones.
public final class Zones {
  private Zones() {}

  /// Returns how many of a shard's replicas the fullest zone must hold: 1 with enough zones.
  ///
  /// A caller may want to refuse a change of the nodes that raises this number.
  ///
  /// @throws IllegalArgumentException if there are fewer nodes than replicas wanted
  public static int replicasMax(Collection<Node> nodes, int replication) {
    requireEnough(nodes, replication);
    var sizes =
        nodes.stream().collect(Collectors.groupingBy(Node::zone, Collectors.counting())).values();
    int most = 1;
    while (roomWith(most, sizes) < replication) {
      most++;
    }
    return most;
  }

  /// Whether a shard is spread over the zones at least as well after one replica has moved.
  ///
  /// @param replicas names of the nodes that hold it before
  public static boolean staySpread(
      Collection<String> replicas, Node from, Node to, Collection<Node> nodes) {
    return from.zone().equals(to.zone())
        || inZone(to.zone(), replicas, nodes) < inZone(from.zone(), replicas, nodes);
  }

  private static long inZone(String zone, Collection<String> replicas, Collection<Node> nodes) {
    return nodes.stream()
        .filter(node -> node.zone().equals(zone) && replicas.contains(node.name()))
        .count();
  }

  static void requireEnough(Collection<Node> nodes, int replication) {
    if (replication < 1 || nodes.size() < replication) {
      throw new IllegalArgumentException(
          "%d replicas of each shard do not fit on %d nodes".formatted(replication, nodes.size()));
    }
  }

  private static long roomWith(long most, Iterable<Long> zoneSizes) {
    long room = 0;
    for (long size : zoneSizes) {
      room += Math.min(size, most);
    }
    return room;
  }
}
