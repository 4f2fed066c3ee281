package io.ringhold.cli.status;

import io.ringhold.client.ClusterMap;
import io.ringhold.client.ClusterMap.Node;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.NodeStatus;
import io.ringhold.client.NodeStatus.Replica;
import io.ringhold.client.NodeStatus.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The cluster map and the status that each node reports, fetched from all nodes in parallel.
public record ClusterView(ClusterMap map, List<Answer> answers) {
  sealed interface Answer {
    Node node();

    record Known(Node node, NodeStatus status) implements Answer {}

    record Unknown(Node node, String why) implements Answer {}
  }

  public static ClusterView ask(KvClient client) throws InterruptedException {
    ClusterMap map = client.clusterMap();
    return new ClusterView(map, inParallel(map.nodes(), node -> answer(client, node)));
  }

  private static Answer answer(KvClient client, Node node) {
    try {
      return new Answer.Known(node, client.admin().status(node.name()));
    } catch (KvException e) {
      return new Answer.Unknown(node, String.valueOf(e.getMessage()));
    }
  }

  interface Request<T, R> {
    R ask(T of) throws Exception;
  }

  /// Runs `request`, which must not throw, for all items at once. Returns the results in order.
  static <T, R> List<R> inParallel(List<T> all, Request<T, R> request) throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<R>> calls =
          all.stream().<Callable<R>>map(one -> () -> request.ask(one)).toList();
      return threads.invokeAll(calls).stream().map(Future::resultNow).toList();
    }
  }

  List<NodeStatus> statuses() {
    return answers.stream()
        .filter(Answer.Known.class::isInstance)
        .map(answer -> ((Answer.Known) answer).status())
        .toList();
  }

  /// Returns a shard's replicas by node name, as far as their nodes responded.
  Map<String, Replica> replicas(int shard) {
    var replicas = new TreeMap<String, Replica>();
    for (NodeStatus status : statuses()) {
      status.replicas().stream()
          .filter(replica -> replica.shard() == shard)
          .forEach(replica -> replicas.put(status.node(), replica));
    }
    return replicas;
  }

  /// The node that says that it leads the shard. If two say so, the one with the higher term.
  public Optional<Map.Entry<String, Replica>> leader(int shard) {
    return replicas(shard).entrySet().stream()
        .filter(replica -> replica.getValue().role() == Role.LEADER)
        .max((left, right) -> Long.compare(left.getValue().term(), right.getValue().term()));
  }

  long shardsWithLeader() {
    return map.shards().stream().filter(shard -> leader(shard.shard()).isPresent()).count();
  }
}
