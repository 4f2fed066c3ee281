package io.ringhold.cli.status;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.Answer;
import io.ringhold.client.ClusterMap.Shard;
import io.ringhold.client.KvClient;
import io.ringhold.client.NodeStatus;
import io.ringhold.client.NodeStatus.Replica;
import io.ringhold.client.ShardLoad;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
    name = "shards",
    header = "Shows the shards and their replicas, as their nodes report them.",
    description = {
      "LAG is how many log entries the slowest replica has not applied yet.",
      "REQ/S is an estimate for the last minute. Lines below the table say which shards are hot, and what follows.",
      "node? means that the node does not answer."
    })
public final class ShardsCommand extends ClientCommand {

  public ShardsCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    try (var client = connection.open()) {
      ClusterView view = ClusterView.ask(client);
      Map<Integer, ShardLoad> loads = loads(client, view);
      if (connection.json()) {
        view.map()
            .shards()
            .forEach(shard -> console.line(json(shard, view, loads.get(shard.shard()))));
      } else {
        print(view, loads);
      }
    }
    return ExitCode.OK;
  }

  /// Returns each shard's load, or an empty map unless all nodes are ready: the figures would be
  /// too low, and the command would wait a second time for a node that does not respond.
  private static Map<Integer, ShardLoad> loads(KvClient client, ClusterView view) {
    var loads = new TreeMap<Integer, ShardLoad>();
    if (view.statuses().stream().filter(NodeStatus::ready).count() == view.answers().size()
        && client.admin().loads() instanceof Answer.Known<List<ShardLoad>>(var all)) {
      all.forEach(shard -> loads.put(shard.shard(), shard));
    }
    return loads;
  }

  private void print(ClusterView view, Map<Integer, ShardLoad> loads) {
    var table =
        new Table(
            "SHARD",
            "LEADER",
            "TERM",
            "REPLICAS",
            "COMMITTED",
            "LAG",
            "FLUSHED",
            "LOG",
            "TABLES",
            "DATA",
            "REQ/S",
            "PROBLEM");
    for (Shard shard : view.map().shards()) {
      Map<String, Replica> replicas = view.replicas(shard.shard());
      var leader = view.leader(shard.shard());
      String names =
          shard.replicas().stream()
              .map(node -> replicas.containsKey(node) ? node : node + "?")
              .collect(Collectors.joining(" "));
      String problems = problems(replicas);
      if (leader.isEmpty()) {
        table.line(shard.shard(), "none", "", names, "", "", "", "", "", "", "", problems);
        continue;
      }
      ShardLoad load = loads.get(shard.shard());
      Replica leading = leader.get().getValue();
      table.line(
          shard.shard(),
          leader.get().getKey(),
          leading.term(),
          names,
          leading.committedIndex(),
          lag(leading, replicas),
          leading.flushedIndex(),
          Units.bytes(leading.logBytes()),
          leading.tables(),
          Units.bytes(leading.tableBytes() + leading.memtableBytes()),
          load == null ? "?" : load.requestsPerSecond() + (load.hot() ? " hot" : ""),
          problems);
    }
    table.printTo(console);
    loads.values().stream()
        .filter(ShardLoad::hot)
        .forEach(hot -> console.line("shard %d: %s".formatted(hot.shard(), hot.why())));
  }

  /// Formats the problems of a shard's replicas as `node-1 node-2: problem; node-3: problem`.
  private static String problems(Map<String, Replica> replicas) {
    var nodes = new TreeMap<String, List<String>>();
    replicas.forEach((node, replica) ->
        nodes.computeIfAbsent(replica.problem(), _ -> new ArrayList<>()).add(node));
    nodes.remove("");
    return nodes.entrySet().stream()
        .map(problem -> String.join(" ", problem.getValue()) + ": " + problem.getKey())
        .collect(Collectors.joining("; "));
  }

  private static long lag(Replica leading, Map<String, Replica> replicas) {
    long slowest =
        replicas.values().stream()
            .mapToLong(Replica::appliedIndex)
            .min()
            .orElse(leading.appliedIndex());
    return Math.max(0, leading.committedIndex() - slowest);
  }

  private static Json json(Shard shard, ClusterView view, @Nullable ShardLoad load) {
    Json replicas =
        Json.array(
            view.replicas(shard.shard()).entrySet(),
            replica -> json(replica.getKey(), replica.getValue()));
    return Json.object()
        .with("shard", shard.shard())
        .with(
            "leader",
            view.leader(shard.shard())
                .<Json>map(leader -> new Json.Text(leader.getKey()))
                .orElseGet(Json.Null::new))
        .with("placed_on", Json.texts(shard.replicas()))
        .with("replicas", replicas)
        .with("load", load == null ? new Json.Null() : json(load));
  }

  private static Json json(ShardLoad load) {
    return Json.object()
        .with("requests_per_second", load.requestsPerSecond())
        .with("hot", load.hot())
        .with("why", load.why());
  }

  private static Json json(String node, Replica replica) {
    return Json.object()
        .with("node", node)
        .with("role", replica.role().name().toLowerCase(Locale.ROOT))
        .with("term", replica.term())
        .with("committed_index", replica.committedIndex())
        .with("applied_index", replica.appliedIndex())
        .with("flushed_index", replica.flushedIndex())
        .with("last_sequence", replica.lastSequence())
        .with("log_bytes", replica.logBytes())
        .with("table_bytes", replica.tableBytes())
        .with("tables", replica.tables())
        .with("memtable_bytes", replica.memtableBytes())
        .with("problem", replica.problem());
  }
}
