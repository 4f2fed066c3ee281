package io.ringhold.verify.nemesis;

import io.ringhold.client.ClusterMap;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ServerProcess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/// Picks and reserves the nodes that faults hit, each for one fault at a time. It spares a
/// majority, or the run would show little but waiting. Killing all at once is the exception.
final class VictimPicker {
  /// The reservation of a node for one fault, until it is closed.
  final class Claim implements AutoCloseable {
    private final ServerProcess node;
    private boolean closed;

    private Claim(ServerProcess node) {
      this.node = node;
    }

    ServerProcess node() {
      return node;
    }

    /// Counts the node as down for the rest of the run. Only [VictimPicker#of] still reserves it.
    void lose() {
      keepAsLost(node);
    }

    /// Releases the node. Further calls do nothing, as another fault may have reserved it since.
    @Override
    public void close() {
      if (!closed) {
        closed = true;
        release(node);
      }
    }
  }

  private final ProcessCluster cluster;
  private final KvClient client;
  private final Set<ServerProcess> claimed = new HashSet<>();
  private final Set<ServerProcess> lost = new HashSet<>();

  VictimPicker(ProcessCluster cluster, KvClient client) {
    this.cluster = cluster;
    this.client = client;
  }

  /// Whether the cluster has at least 3 nodes, so that a majority is left when one is down.
  boolean canSpareOne() {
    return sparable() > 0;
  }

  private int sparable() {
    return (cluster.nodes().size() - 1) / 2;
  }

  /// Reserves a random unreserved running node; empty if one more fault would leave no majority.
  synchronized Optional<Claim> any(Random random) {
    return firstFree(shuffled(random));
  }

  /// Reserves this node unless another fault has it. It does not check that a majority remains.
  synchronized Optional<Claim> of(ServerProcess node) {
    return claim(node);
  }

  /// Reserves the unreserved running node that leads the most shards. It is empty if no such node
  /// leads a shard, or if one more fault would leave no majority.
  Optional<Claim> leader(Random random) {
    Map<String, Integer> led = led();
    List<ServerProcess> leaders = shuffled(random);
    leaders.removeIf(node -> !led.containsKey(node.name()));
    leaders.sort(
        Comparator.comparingInt((ServerProcess node) -> led.getOrDefault(node.name(), 0))
            .reversed());
    return firstFree(leaders);
  }

  /// Reserves all running nodes; none if one is reserved already, or after any [Claim#lose].
  synchronized List<Claim> all() {
    List<ServerProcess> running =
        cluster.nodes().stream().filter(ServerProcess::isRunning).toList();
    return !lost.isEmpty() || running.stream().anyMatch(claimed::contains)
        ? List.of()
        : running.stream().flatMap(node -> claim(node).stream()).toList();
  }

  /// Returns the one of `nodes` that leads the most shards, without reserving it for a fault.
  ServerProcess busiest(List<ServerProcess> nodes) {
    Map<String, Integer> led = led();
    return Collections.max(
        nodes, Comparator.comparingInt(node -> led.getOrDefault(node.name(), 0)));
  }

  /// Returns how many shards each node leads, by node name; empty if the cluster does not respond.
  private Map<String, Integer> led() {
    Map<String, Integer> led = new HashMap<>();
    try {
      for (ClusterMap.Shard shard : client.clusterMap().shards()) {
        if (shard.leader() != null) {
          led.merge(shard.leader(), 1, Integer::sum);
        }
      }
    } catch (KvException _) {
      // Nobody answers; then there is nobody to pick.
    }
    return led;
  }

  List<ServerProcess> shuffled(Random random) {
    List<ServerProcess> nodes = new ArrayList<>(cluster.nodes());
    Collections.shuffle(nodes, random);
    return nodes;
  }

  private synchronized Optional<Claim> firstFree(List<ServerProcess> nodes) {
    var out = new HashSet<>(lost);
    out.retainAll(cluster.nodes());
    out.addAll(claimed);
    if (out.size() >= sparable()) {
      return Optional.empty();
    }
    return nodes.stream()
        .filter(node -> node.isRunning() && !out.contains(node))
        .flatMap(node -> claim(node).stream())
        .findFirst();
  }

  private Optional<Claim> claim(ServerProcess node) {
    // A node may have left since the caller chose it, and would never answer again.
    return cluster.nodes().contains(node) && claimed.add(node)
        ? Optional.of(new Claim(node))
        : Optional.empty();
  }

  private synchronized void keepAsLost(ServerProcess node) {
    lost.add(node);
  }

  private synchronized void release(ServerProcess node) {
    claimed.remove(node);
  }
}
