package io.ringhold.cli;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Lists the commands in `kv --help` by what a user wants to do.
final class CommandGroups {
  private record Group(String heading, List<String> commands) {
    Group(String heading, String... commands) {
      this(heading, List.of(commands));
    }
  }

  private static final List<Group> GROUPS =
      List.of(
          new Group(
              "Read and write keys",
              "put",
              "get",
              "del",
              "scan",
              "count",
              "increment",
              "ttl",
              "add",
              "remove"),
          new Group("Query and coordinate", "sql", "shell", "batch", "txn", "watch", "lock"),
          new Group("Move data in and out", "load", "export", "backup"),
          new Group(
              "Look at the cluster (begin with status, or with health if something is wrong)",
              "status",
              "health",
              "nodes",
              "shards",
              "where",
              "moves",
              "digest",
              "info",
              "cluster"),
          new Group(
              "Change the cluster",
              "keyspace",
              "user",
              "role",
              "node",
              "rebalance",
              "replication",
              "move",
              "shard"),
          new Group("Repair after a disaster", "recover"),
          new Group("Develop and test", "local"),
          new Group(
              "Examine the files of the storage engine", "store", "table", "manifest", "wal"));

  private CommandGroups() {}

  /// Installs the grouped command list. All commands must have been added to `root` before.
  static void install(CommandLine root) {
    root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
  }

  private static String render(Help root) {
    var text = new StringBuilder();
    Map<String, Help> others = new LinkedHashMap<>(root.subcommands());
    for (Group group : GROUPS) {
      Map<String, Help> commands = new LinkedHashMap<>();
      group.commands().forEach(name -> commands.put(name, requireNonNull(others.remove(name))));
      text.append('\n').append(group.heading()).append(":\n").append(root.commandList(commands));
    }
    return text + "\nOther commands:\n" + root.commandList(others);
  }
}
