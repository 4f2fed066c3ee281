package io.ringhold.cli.cluster;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvException;
import io.ringhold.client.NodeStatus;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
    name = "info",
    header = "Shows the nodes as gossip sees them, and their AVAILABLE replicas.",
    description = {
      "It needs no majority. GOSSIP shows how the other nodes see a node, or '-' if the cluster has",
      "no AVAILABLE keyspace. STALENESS is the longest time since a replica of the node completed a",
      "comparison with all others."
    })
public final class InfoCommand extends ClientCommand {

  public InfoCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      List<ClusterMap.Node> nodes = client.clusterMap().nodes();
      Map<String, NodeStatus> statuses = ask(client.admin(), nodes);
      var table =
          new Table("NODE", "ADDRESS", "GOSSIP", "ANSWERS", "REPLICAS", "STALENESS", "HINTS");
      for (ClusterMap.Node node : nodes) {
        List<String> gossip = gossipAbout(node.name(), statuses);
        NodeStatus status = statuses.get(node.name());
        String seen = gossip.isEmpty() ? "-" : String.join(", ", gossip);
        if (connection.json()) {
          console.line(json(node, gossip, status));
        } else if (status == null) {
          table.line(node.name(), node.address(), seen, "no", "", "", "");
        } else {
          table.line(
              node.name(),
              node.address(),
              seen,
              "yes",
              status.available().size(),
              Units.duration(staleness(status)),
              Units.bytes(status.hintBytes()));
        }
      }
      if (!connection.json()) {
        table.printTo(console);
      }
    }
    return ExitCode.OK;
  }

  private static Map<String, NodeStatus> ask(KvAdmin admin, List<ClusterMap.Node> nodes) {
    Map<String, NodeStatus> statuses = new ConcurrentHashMap<>();
    var refusal = new AtomicReference<KvException>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (ClusterMap.Node node : nodes) {
        threads.execute(() -> {
          try {
            statuses.put(node.name(), admin.status(node.address()));
          } catch (KvException e) {
            refusal.set(e);
          }
        });
      }
    }
    if (statuses.isEmpty() && refusal.get() instanceof KvException e) {
      throw e;
    }
    return statuses;
  }

  /// Returns the distinct gossip states, such as `ALIVE`, that the other nodes report for `node`.
  /// What `node` says of itself counts only if it is the only node in `statuses`.
  private static List<String> gossipAbout(String node, Map<String, NodeStatus> statuses) {
    return statuses.values().stream()
        .filter(status -> statuses.size() == 1 || !status.node().equals(node))
        .flatMap(status -> Stream.ofNullable(status.gossip().get(node)))
        .distinct()
        .sorted()
        .toList();
  }

  private static Duration staleness(NodeStatus status) {
    return status.available().stream()
        .map(NodeStatus.AvailableReplica::staleness)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  private static Json json(ClusterMap.Node node, List<String> gossip, @Nullable NodeStatus status) {
    Json.Struct json =
        Json.object()
            .with("node", node.name())
            .with("address", node.address())
            .with("gossip", Json.texts(gossip))
            .with("answers", status != null);
    return status == null
        ? json
        : json.with("replicas", status.available().size())
            .with("staleness_ms", staleness(status).toMillis())
            .with("hint_bytes", status.hintBytes());
  }
}
