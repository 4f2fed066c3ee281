package io.ringhold.cli.local;

import io.ringhold.cli.display.Interruption;
import io.ringhold.client.Answer;
import io.ringhold.client.ClusterHealth;
import io.ringhold.client.ClusterHealth.Level;
import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "roll",
    header = "Restarts the nodes one by one, while clients keep working.",
    description = {
      "Each node hands its leaderships over before it stops. The next node follows when all shards",
      "are whole again. If that does not happen, the other nodes are not restarted."
    })
final class LocalRollCommand extends LocalSubcommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Option(
      names = "--build",
      paramLabel = "DIR",
      description = "Run the server of this release or checkout (default: the same as before).")
  private @Nullable Path build;

  @Option(
      names = {"--timeout", "--patience"},
      paramLabel = "TIME",
      defaultValue = "5m",
      description =
          "How long to wait for whole shards after each node (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ofMinutes(5);

  LocalRollCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterDirectory directory = data.existing(console);
    Cluster cluster = directory.read();
    requireAllRunning(cluster);
    if (build != null) {
      PackagedServer.in(build);
    }
    var servers = new Servers(directory, console);
    String kv = console.command();
    String stopped =
        "\nkv: interrupted; the other nodes are not restarted. See: %s local ps. Start stopped nodes with: %s local start"
            .formatted(kv, kv);
    try (var client = LocalClient.open(cluster);
        var _ = Interruption.then(() -> console.say(stopped))) {
      var admin = client.admin();
      String trouble = trouble(admin.health());
      if (!trouble.isEmpty()) {
        throw Failure.refused("no node was restarted: " + trouble);
      }
      for (Cluster.Node node : cluster.nodes()) {
        restart(node, directory, servers);
        awaitWhole(admin, node);
      }
    }
    printResult(directory, "all %d nodes were restarted".formatted(cluster.nodes().size()));
    return ExitCode.OK;
  }

  private static void requireAllRunning(Cluster cluster) {
    for (Cluster.Node node : cluster.nodes()) {
      if (!node.isRunning()) {
        throw Failure.refused(
            "no node was restarted: %s is not running; start it first with: kv local start %d"
                .formatted(node.name(), node.number()));
      }
    }
  }

  private void restart(Cluster.Node node, ClusterDirectory directory, Servers servers)
      throws InterruptedException {
    servers.stop(node.number(), false); // it hands its leaderships over before it ends
    say(node.name() + " has handed its leaderships over and is stopped");
    if (build != null) {
      run(node, build.toAbsolutePath().normalize().toString(), directory);
    }
    try {
      servers.start(node.number());
      servers.awaitReady(List.of(node.number()), (_, _) -> {});
    } catch (Failure e) {
      if (!directory.read().node(node.number()).isRunning()) {
        run(node, node.build(), directory);
      }
      throw Failure.unavailable(
          "%s did not start again, and the other nodes were not restarted. To start it as before: kv local start %d. Reason: %s"
              .formatted(node.name(), node.number(), e.getMessage()));
    }
    say(node.name() + " is back");
  }

  private static void run(
      Cluster.Node node, @Nullable String checkout, ClusterDirectory directory) {
    directory.update(now -> now.with(now.node(node.number()).running(checkout)));
  }

  private void awaitWhole(KvAdmin admin, Cluster.Node node) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    String trouble = trouble(admin.health());
    while (!trouble.isEmpty()) {
      if (System.nanoTime() > end) {
        throw Failure.unavailable(
            "the cluster is not whole %s after %s was restarted, so the other nodes were not restarted: %s"
                .formatted(Units.duration(timeout), node.name(), trouble));
      }
      Thread.sleep(POLL_INTERVAL);
      trouble = trouble(admin.health());
    }
  }

  /// Returns why the cluster is not fully healthy, or an empty text if it is.
  private static String trouble(Answer<ClusterHealth> answer) {
    return switch (answer) {
      case Answer.Unknown<ClusterHealth>(_, var why) -> "its health is unknown (" + why + ")";
      case Answer.Known<ClusterHealth>(var health) ->
          health.level() == Level.WHOLE ? "" : "not all shards are whole (" + why(health) + ")";
    };
  }

  /// Joins up to three reasons why shards are not fully healthy. If all listed shards are, it uses
  /// the report's advice instead, because the list omits the shards of AVAILABLE keyspaces.
  private static String why(ClusterHealth health) {
    List<String> reasons =
        health.shards().stream()
            .filter(shard -> shard.level() != Level.WHOLE)
            .map(ClusterHealth.Shard::why)
            .distinct()
            .toList();
    return (reasons.isEmpty() ? health.advice() : reasons)
        .stream().limit(3).collect(Collectors.joining("; "));
  }
}
