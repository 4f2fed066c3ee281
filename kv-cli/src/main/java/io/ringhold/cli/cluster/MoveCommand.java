package io.ringhold.cli.cluster;

import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.Sizes;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.Move;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `kv move`: the subcommands that cancel and limit moves of replicas between nodes.
@Command(
    name = "move",
    header = "Cancels and limits moves. To see them, use moves.",
    synopsisSubcommandLabel = "COMMAND")
public final class MoveCommand {
  private MoveCommand() {}

  public static CommandLine of(Console console) {
    return new CommandLine(new MoveCommand())
        .addSubcommand(new Cancel(console))
        .addSubcommand(new Limit(console));
  }

  @Command(
      name = "cancel",
      header = "Cancels a move.",
      description =
          "This is possible while the move copies, not when it has begun to swap the replicas.")
  private static final class Cancel extends ChangeCommand<Long> {
    @Parameters(paramLabel = "ID", description = "The number of the move.")
    private long id;

    Cancel(Console console) {
      super(console);
    }

    @Override
    protected Long make(KvAdmin admin, long epoch) {
      return admin.cancelMove(id, epoch);
    }

    @Override
    protected Json json(Long made) {
      return Json.object().with("id", id).with("epoch", made);
    }

    @Override
    protected String line(Long made) {
      return "move %d is cancelled (epoch %d)".formatted(id, made);
    }
  }

  @Command(name = "limit", header = "Limits how many moves run at once, and how fast.")
  private static final class Limit extends ClientCommand {
    @Option(
        names = "--concurrent",
        paramLabel = "N",
        description = "Moves that run at the same time, 1 or more.")
    private @Nullable Integer concurrent;

    @Option(
        names = "--auto",
        description = "Lets the number of moves grow with the number of nodes.")
    private boolean auto;

    @Option(
        names = "--rate",
        paramLabel = "SIZE",
        description = "Bytes per second that each node sends: 32MiB, 500KiB; 0 = no limit.")
    private @Nullable String rate;

    @Mixin private final EpochOption epoch;

    Limit(Console console) {
      super(console);
      epoch = new EpochOption(console);
    }

    @Override
    public Integer call() {
      if (auto && concurrent != null) {
        throw Failure.usage("give --auto or --concurrent, not both");
      }
      if (auto) {
        concurrent = Move.Limits.AUTOMATIC;
      }
      if (concurrent == null && rate == null) {
        throw Failure.usage("nothing to limit; give --concurrent, --rate or both");
      }
      if (concurrent != null && concurrent < 1) {
        throw Failure.usage(
            "--concurrent must be 1 or more; to stop all moves, use rebalance --pause");
      }
      var limits = new Move.Limits(concurrent, rate == null ? null : Sizes.bytes(rate));
      try (var client = connection.open()) {
        var admin = client.admin();
        long made = epoch.change(admin, on -> admin.limitMoves(limits, on));
        report(admin.cluster().known().movesAtOnce(), limits.bytesPerSecond(), made);
      }
      return ExitCode.OK;
    }

    private void report(int atOnce, @Nullable Long bytesPerSecond, long made) {
      if (connection.json()) {
        var json = Json.object().with("at_once", atOnce);
        if (bytesPerSecond != null) {
          json.with("bytes_per_second", bytesPerSecond);
        }
        console.line(json.with("epoch", made));
        return;
      }
      String speed =
          bytesPerSecond == null
              ? "speed as before"
              : bytesPerSecond == 0
                  ? "no limit on bytes"
                  : Units.bytes(bytesPerSecond) + "/s from each node";
      console.line("%d moves at once, %s (epoch %d)".formatted(atOnce, speed, made));
    }
  }
}
