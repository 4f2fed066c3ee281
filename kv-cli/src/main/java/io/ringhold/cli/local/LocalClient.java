package io.ringhold.cli.local;

import io.ringhold.client.Answer;
import io.ringhold.client.ClusterState;
import io.ringhold.client.ClusterState.MemberState;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.tooling.console.Failure;
import java.time.Duration;

/// Connects to the running nodes of a local cluster.
final class LocalClient {
  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private LocalClient() {}

  static KvClient open(Cluster cluster) {
    return open(cluster, DEADLINE);
  }

  /// Whether the other nodes list a new disk under this node's name that waits to be admitted.
  static boolean hasWaiting(Cluster cluster, Cluster.Node node) {
    try (var client = open(cluster.without(node.number()), PROBE_TIMEOUT)) {
      return client.admin().cluster() instanceof Answer.Known<ClusterState>(var state)
          && state.members().stream()
              .anyMatch(m -> m.state() == MemberState.WAITING && m.node().equals(node.name()));
    } catch (Failure _) {
      return false;
    }
  }

  private static KvClient open(Cluster cluster, Duration deadline) {
    String[] endpoints =
        cluster.nodes().stream()
            .filter(Cluster.Node::isRunning)
            .map(node -> cluster.host() + ":" + cluster.grpcPort(node))
            .toArray(String[]::new);
    if (endpoints.length == 0) {
      throw Failure.unavailable("no node of the cluster is running; start it with: kv local start");
    }
    return KvClient.connect(KvClientOptions.to(endpoints).withDeadline(deadline));
  }
}
