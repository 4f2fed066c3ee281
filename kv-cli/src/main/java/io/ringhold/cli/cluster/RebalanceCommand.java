package io.ringhold.cli.cluster;

import io.ringhold.cli.moves.MoveForm;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.Move;
import io.ringhold.client.RebalanceReport;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "rebalance",
    header = "Spreads the replicas evenly over the nodes, with as few moves as possible.",
    description = {
      "Once their numbers are even, it splits a hot shard, or evens out bytes and load.",
      "Starts the moves and returns. To follow them, use moves --watch."
    })
public final class RebalanceCommand extends ClientCommand {
  private static final class Instead {
    @Option(names = "--dry-run", description = "Only show the moves.")
    boolean dryRun;

    @Option(
        names = "--pause",
        description = "Pause all moves instead. None starts, and none swaps replicas.")
    boolean pause;

    @Option(names = "--resume", description = "Resume paused moves instead.")
    boolean resume;
  }

  @ArgGroup(exclusive = true)
  private Instead instead = new Instead();

  @Mixin private final EpochOption epoch;

  public RebalanceCommand(Console console) {
    super(console);
    epoch = new EpochOption(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      var admin = client.admin();
      if (instead.pause) {
        printPauseState("moves are paused", epoch.change(admin, admin::pauseMoves));
      } else if (instead.resume) {
        printPauseState("moves are resumed", epoch.change(admin, admin::resumeMoves));
      } else {
        plan(admin);
      }
    }
    return ExitCode.OK;
  }

  private void plan(KvAdmin admin) {
    RebalanceReport report =
        epoch.change(admin, on -> admin.rebalanceWithReport(on, instead.dryRun));
    Move.Plan plan = report.plan();
    if (connection.json()) {
      console.line(
          MoveForm.json(plan)
              .with("leaders", report.leaders())
              .with("note", report.note())
              .with("dry_run", instead.dryRun));
      return;
    }
    if (!report.note().isEmpty()) {
      console.line(report.note());
    } else if (plan.splits() > 0) {
      console.line(
          (instead.dryRun
                  ? "%d new shards would be made by splitting, so that every node has one to lead. Then the replicas would be spread. Do it with: %s rebalance --epoch %d"
                  : "%d new shards are being made by splitting, so that every node has one to lead. Then the replicas are spread. See: %s shards (epoch %d)")
              .formatted(plan.splits(), console.command(), plan.epoch()));
      return;
    }
    if (plan.moves().isEmpty() && report.leaders() == 0) {
      console.line(
          "nothing to move: the replicas are spread evenly (epoch %d)".formatted(plan.epoch()));
      return;
    }
    plan.moves().forEach(move -> console.line(MoveForm.way(move)));
    String changes =
        plan.moves().size()
            + " moves"
            + (report.leaders() == 0
                ? ""
                : " and %d changes of leaders".formatted(report.leaders()));
    console.line(
        instead.dryRun
            ? "%s would spread the %s evenly. Start them with: %s rebalance --epoch %d"
                .formatted(
                    changes,
                    report.note().isEmpty() ? "replicas" : "bytes and load more",
                    console.command(),
                    plan.epoch())
            : "%s planned (epoch %d). See: %s moves --watch"
                .formatted(changes, plan.epoch(), console.command()));
  }

  private void printPauseState(String what, long made) {
    printResult(
        Json.object().with("paused", instead.pause).with("epoch", made),
        "%s (epoch %d)".formatted(what, made));
  }
}
