package io.ringhold.cli.status;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.status.ClusterView.Answer;
import io.ringhold.client.Contents;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.NodeStatus;
import io.ringhold.client.NodeStatus.Role;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;

@Command(
    name = "status",
    header = "Shows the nodes of the cluster, and how much it holds.",
    description = "Exits 3 when no node answers.")
public final class StatusCommand extends ClientCommand {

  public StatusCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    try (var client = connection.open()) {
      ClusterView view = ClusterView.ask(client);
      Optional<Contents> contents = contents(client, view);
      if (connection.json()) {
        console.line(
            json(view)
                .with("contents", contents.map(StatusCommand::json).orElseGet(Json.Null::new)));
      } else {
        print(view, contents);
      }
    }
    return ExitCode.OK;
  }

  /// Returns the cluster's key count and size; empty on a failure, so the rest is still printed.
  private static Optional<Contents> contents(KvClient client, ClusterView view) {
    try {
      return view.statuses().stream()
          .filter(NodeStatus::ready)
          .findFirst()
          .map(status -> client.admin().contents(status.node()));
    } catch (KvException _) {
      return Optional.empty();
    }
  }

  private static String words(Contents.Amount amount) {
    String numbers =
        "%s %s, %s of keys and values"
            .formatted(
                Units.count(amount.keys()),
                amount.keys() == 1 ? "key" : "keys",
                Units.bytes(amount.bytes()));
    return switch (amount.accuracy()) {
      case EXACT -> numbers;
      case ESTIMATE ->
          "about %s (an estimate, counted %s ago)".formatted(numbers, Units.duration(amount.age()));
      case PARTIAL -> "at least %s (not all shards are counted yet; ask again)".formatted(numbers);
    };
  }

  private void print(ClusterView view, Optional<Contents> contents) {
    long ready = view.statuses().stream().filter(NodeStatus::ready).count();
    console.line(
        "cluster %s: %d of %d nodes ready, %d of %d shards have a leader"
            .formatted(
                view.map().cluster(),
                ready,
                view.answers().size(),
                view.shardsWithLeader(),
                view.map().shards().size()));
    console.line(
        contents
            .map(known -> words(known.total()))
            .orElse(
                "keys not counted: the node that was asked is not ready, or runs an older version"));
    console.line("");
    var table =
        new Table(
            "NODE",
            "ADDRESS",
            "STATE",
            "VERSION",
            "UPTIME",
            "LEADS",
            "REPLICAS",
            "DATA",
            "LOG",
            "DISK FREE");
    for (Answer answer : view.answers()) {
      switch (answer) {
        case Answer.Known(var node, var status) ->
            table.line(
                node.name(),
                node.address(),
                status.ready() ? "ready" : "not ready: " + status.notReadyReason(),
                status.version(),
                Units.duration(Duration.ofMillis(status.uptimeMillis())),
                leads(status),
                replicas(status),
                Units.bytes(
                    status.replicas().stream()
                        .mapToLong(r -> r.tableBytes() + r.memtableBytes())
                        .sum()),
                Units.bytes(
                    status.replicas().stream().mapToLong(NodeStatus.Replica::logBytes).sum()),
                Units.bytes(status.diskFreeBytes())
                    + " of "
                    + Units.bytes(status.diskTotalBytes()));
        case Answer.Unknown(var node, var why) ->
            table.line(node.name(), node.address(), "no answer", "", "", "", "", "", "", "");
      }
    }
    table.printTo(console);
    for (Answer answer : view.answers()) {
      if (answer instanceof Answer.Unknown(var node, var why)) {
        console.line(node.name() + ": " + why);
      }
    }
    for (NodeStatus status : view.statuses()) {
      failedCopies(status).forEach(failure -> console.line(status.node() + ": " + failure));
    }
    StorageReport.print(view.statuses(), console);
  }

  /// Returns a message for each copy to this node that has failed and has fetched no bytes since.
  private static List<String> failedCopies(NodeStatus status) {
    return status.copies().stream()
        .filter(copy -> !copy.failure().isEmpty() && copy.bytesDone() == copy.bytesReused())
        .map(copy ->
            "cannot copy shard %s: %s"
                .formatted(copy.shard() < 0 ? "meta" : copy.shard(), copy.failure()))
        .toList();
  }

  private static long leads(NodeStatus status) {
    return status.replicas().stream()
        .filter(replica -> replica.role() == Role.LEADER && !replica.isMeta())
        .count();
  }

  private static long replicas(NodeStatus status) {
    return status.replicas().stream().filter(replica -> !replica.isMeta()).count();
  }

  private static Json json(Contents contents) {
    Json keyspaces =
        Json.array(
            contents.keyspaces().entrySet(),
            one -> json(one.getValue()).with("keyspace", one.getKey()));
    return json(contents.total()).with("keyspaces", keyspaces);
  }

  private static Json.Struct json(Contents.Amount amount) {
    return Json.object()
        .with("keys", amount.keys())
        .with("bytes", amount.bytes())
        .with("accuracy", amount.accuracy().name().toLowerCase(Locale.ROOT))
        .with("age_millis", amount.age().toMillis());
  }

  private static Json.Struct json(ClusterView view) {
    return Json.object()
        .with("cluster", view.map().cluster())
        .with("epoch", view.map().epoch())
        .with("shards", view.map().shards().size())
        .with("shards_with_leader", view.shardsWithLeader())
        .with("nodes", Json.array(view.answers(), StatusCommand::json));
  }

  private static Json json(Answer answer) {
    Json.Struct node =
        Json.object().with("node", answer.node().name()).with("address", answer.node().address());
    return switch (answer) {
      case Answer.Unknown(_, var why) -> node.with("answers", false).with("why", why);
      case Answer.Known(_, var status) ->
          node.with("answers", true)
              .with("ready", status.ready())
              .with("not_ready_reason", status.notReadyReason())
              .with("store_id", status.storeId())
              .with("version", status.version())
              .with("uptime_millis", status.uptimeMillis())
              .with("disk_free_bytes", status.diskFreeBytes())
              .with("disk_total_bytes", status.diskTotalBytes())
              .with("leads", leads(status))
              .with("replicas", replicas(status))
              .with("storage", StorageReport.json(status.storage()));
    };
  }
}
