package io.ringhold.cli.cluster;

import io.ringhold.cli.moves.MoveForm;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.ClusterState;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.Move;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "shard",
    header = "Moves one replica or one leadership, or splits a shard. To see them, use shards.",
    synopsisSubcommandLabel = "COMMAND")
public final class ShardCommand {
  private ShardCommand() {}

  public static CommandLine of(Console console) {
    return new CommandLine(new ShardCommand())
        .addSubcommand(new MoveReplica(console))
        .addSubcommand(new Transfer(console))
        .addSubcommand(new Split(console));
  }

  private static int shard(String text) {
    if (text.equals("meta")) {
      return ClusterState.META;
    }
    if (!text.matches("\\d{1,5}")) {
      throw Failure.usage("'" + text + "' is not a shard; use a number, or meta");
    }
    return Integer.parseInt(text);
  }

  @Command(
      name = "move",
      header = "Moves a replica from one node to another.",
      description = {
        "Begins the move and returns; see: moves --watch.",
        "The next rebalance may move it back."
      })
  private static final class MoveReplica extends ClientCommand {
    @Parameters(paramLabel = "SHARD", description = "The shard, or meta for the meta group.")
    private String shard = "";

    @Option(
        names = "--from",
        paramLabel = "NAME",
        required = true,
        description = "The node that loses the replica.")
    private String from = "";

    @Option(
        names = "--to",
        paramLabel = "NAME",
        required = true,
        description = "The node that gets it.")
    private String to = "";

    @Mixin private final EpochOption epoch;

    MoveReplica(Console console) {
      super(console);
      epoch = new EpochOption(console);
    }

    @Override
    public Integer call() {
      int number = shard(shard);
      try (var client = connection.open()) {
        var admin = client.admin();
        Move.Plan plan = epoch.change(admin, on -> admin.moveShard(number, from, to, on));
        if (connection.json()) {
          console.line(MoveForm.json(plan));
        } else {
          plan.moves()
              .forEach(move ->
                  console.line("move %d planned: %s".formatted(move.id(), MoveForm.way(move))));
        }
      }
      return ExitCode.OK;
    }
  }

  @Command(
      name = "split",
      header = "Splits a shard in two.",
      description = {
        "The new shard gets half of the keys. It begins on the same nodes, so no data is copied.",
        "To spread its replicas, use rebalance.",
        "Returns at once. To see the new shard, use shards."
      })
  private static final class Split extends ChangeCommand<Long> {
    @Parameters(paramLabel = "SHARD", description = "The shard.")
    private int shard;

    Split(Console console) {
      super(console);
    }

    @Override
    protected Long make(KvAdmin admin, long epoch) {
      return admin.splitShard(shard, epoch);
    }

    @Override
    protected Json json(Long made) {
      return Json.object().with("shard", shard).with("epoch", made);
    }

    @Override
    protected String line(Long made) {
      return "shard %d is being split (epoch %d)".formatted(shard, made);
    }
  }

  @Command(
      name = "transfer",
      header = "Makes a node the leader of a shard.",
      description = "Waits until the node leads.")
  private static final class Transfer extends ClientCommand {
    @Parameters(paramLabel = "SHARD", description = "The shard, or meta for the meta group.")
    private String shard = "";

    @Option(names = "--to", paramLabel = "NAME", required = true, description = "The new leader.")
    private String to = "";

    Transfer(Console console) {
      super(console);
    }

    @Override
    public Integer call() {
      int number = shard(shard);
      try (var client = connection.open()) {
        String leader = client.admin().transferLeader(number, to);
        printResult(
            Json.object().with("shard", MoveForm.shardJson(number)).with("leader", leader),
            "%s leads shard %s".formatted(leader, MoveForm.shard(number)));
      }
      return ExitCode.OK;
    }
  }
}
