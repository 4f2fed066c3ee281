package io.ringhold.cli.cluster;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.moves.MoveForm;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.ClusterHealth;
import io.ringhold.client.ClusterHealth.Level;
import io.ringhold.client.ClusterHealth.Replica;
import io.ringhold.client.ClusterHealth.Shard;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.json.Json;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "health",
    header = "Says whether the cluster is whole, and if not, what is wrong and what to do.",
    description = {
      "Asks every node. node? means that the node does not answer, node- that its replica does not",
      "vote. LAG is how many log entries the slowest replica is behind.",
      "A shard is whole if it has as many voters as were asked for, and each could carry it",
      "within seconds. WHY shows how far a copy is, and how long it will take.",
      "Exits 0 when all shards are whole, 1 when a shard is at risk (it works, but has too few",
      "healthy replicas), 3 when a shard takes no writes or when nobody knows."
    })
public final class HealthCommand extends ClientCommand {

  public HealthCommand(Console console) {
    super(console);
  }

  @Command(
      name = "cluster",
      header = "Commands about the whole cluster.",
      synopsisSubcommandLabel = "COMMAND")
  private static final class Group {}

  /// Returns the command `kv cluster`, whose only subcommand `health` is the same as `kv health`.
  public static CommandLine inGroup(Console console) {
    return new CommandLine(new Group()).addSubcommand(new HealthCommand(console));
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      ClusterHealth health = client.admin().health().known();
      if (connection.json()) {
        console.line(json(health));
      } else {
        print(health);
      }
      return switch (health.level()) {
        case WHOLE -> ExitCode.OK;
        case AT_RISK -> ExitCode.REFUSED;
        case UNAVAILABLE, UNKNOWN -> ExitCode.UNAVAILABLE;
      };
    }
  }

  private static String text(Level level) {
    return level.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String text(ClusterHealth.Node node) {
    if (!node.answers()) {
      return node.why().isEmpty() ? "does not answer" : node.why();
    }
    String state = node.ready() ? "ready" : "not ready";
    return node.why().isEmpty() ? state : state + ", " + node.why();
  }

  private void print(ClusterHealth health) {
    long whole = health.shards().stream().filter(shard -> shard.level() == Level.WHOLE).count();
    console.line(
        "%s: %d of %d shards whole, %d of %d nodes ready (epoch %d%s)"
            .formatted(
                text(health.level()).toUpperCase(Locale.ROOT),
                whole,
                health.shards().size(),
                health.nodes().stream().filter(ClusterHealth.Node::ready).count(),
                health.nodes().size(),
                health.epoch(),
                health.mapConfirmed() ? "" : ", not confirmed: the meta group does not answer"));
    for (ClusterHealth.Node node : health.nodes()) {
      if (!node.ready() || !node.why().isEmpty()) {
        console.line(node.node() + ": " + text(node));
      }
    }
    console.line("");
    var table = new Table("SHARD", "LEADER", "VOTERS", "LAG", "STATE", "WHY");
    for (Shard shard : health.shards()) {
      table.line(
          MoveForm.shard(shard.shard()),
          shard.leader().isEmpty() ? "none" : shard.leader(),
          replicas(shard),
          lag(shard),
          text(shard.level()),
          why(shard));
    }
    table.printTo(console);
    if (!health.advice().isEmpty()) {
      console.line("");
      console.line("What to do:");
      health.advice().forEach(advice -> console.line("- " + advice));
    }
  }

  private static String replicas(Shard shard) {
    return shard.replicas().stream()
        .map(replica -> replica.node() + (replica.answers() ? replica.voter() ? "" : "-" : "?"))
        .collect(Collectors.joining(" "));
  }

  private static String lag(Shard shard) {
    if (shard.replicas().stream().anyMatch(replica -> replica.lag() < 0)) {
      return "?";
    }
    return Long.toString(shard.replicas().stream().mapToLong(Replica::lag).max().orElse(0));
  }

  private static String why(Shard shard) {
    String problems =
        shard.replicas().stream()
            .filter(replica -> !replica.problem().isEmpty())
            .map(replica -> replica.node() + ": " + replica.problem())
            .collect(Collectors.joining("; "));
    return shard.why().isEmpty() || problems.isEmpty()
        ? shard.why() + problems
        : shard.why() + "; " + problems;
  }

  private static Json json(ClusterHealth health) {
    return Json.object()
        .with("level", health.level().name().toLowerCase(Locale.ROOT))
        .with("epoch", health.epoch())
        .with("map_confirmed", health.mapConfirmed())
        .with("nodes", Json.array(health.nodes(), HealthCommand::json))
        .with("shards", Json.array(health.shards(), HealthCommand::json))
        .with("advice", Json.texts(health.advice()));
  }

  private static Json json(ClusterHealth.Node node) {
    return Json.object()
        .with("node", node.node())
        .with("store_id", node.storeId())
        .with("state", node.state().name().toLowerCase(Locale.ROOT))
        .with("answers", node.answers())
        .with("ready", node.ready())
        .with("why", node.why())
        .with("replicas", node.replicas())
        .with("leads", node.leaders())
        .with("version", node.version());
  }

  private static Json json(Shard shard) {
    Json replicas =
        Json.array(
            shard.replicas(),
            replica ->
                Json.object()
                    .with("node", replica.node())
                    .with("voter", replica.voter())
                    .with("answers", replica.answers())
                    .with("lag", replica.lag() < 0 ? new Json.Null() : Json.number(replica.lag()))
                    .with("problem", replica.problem()));
    return Json.object()
        .with("shard", MoveForm.shardJson(shard.shard()))
        .with("level", shard.level().name().toLowerCase(Locale.ROOT))
        .with("leader", shard.leader().isEmpty() ? new Json.Null() : new Json.Text(shard.leader()))
        .with("why", shard.why())
        .with("replicas", replicas);
  }
}
