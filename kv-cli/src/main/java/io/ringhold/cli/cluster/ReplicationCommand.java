package io.ringhold.cli.cluster;

import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.moves.MoveForm;
import io.ringhold.cli.moves.MoveWait;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.ClusterState;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.Move;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "replication",
    header = "Changes the number of replicas of every shard.",
    description = {
      "Waits until each shard has that many. Ctrl-C stops the waiting, not the change. To go back,",
      "run it with the old number. AVAILABLE keyspaces keep their N: see keyspace quorums."
    })
public final class ReplicationCommand extends ClientCommand {
  @Parameters(
      paramLabel = "REPLICAS",
      description = "1, 3, 5 or 7. With 1, a lost disk loses its shards for good.")
  private int replicas;

  @Option(names = "--dry-run", description = "Only make the checks and show the moves.")
  private boolean dryRun;

  @Option(names = "--no-wait", description = "Return as soon as the moves are planned.")
  private boolean noWait;

  @Mixin private final EpochOption epoch;

  public ReplicationCommand(Console console) {
    super(console);
    epoch = new EpochOption(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    try (var client = connection.open()) {
      var admin = client.admin();
      Move.Plan plan =
          epoch.change(
              admin,
              on ->
                  dryRun
                      ? admin.planReplication(replicas, on)
                      : admin.setReplication(replicas, on));
      if (dryRun) {
        if (!connection.json()) {
          plan.moves().forEach(move -> console.line(MoveForm.way(move)));
        }
        report(
            plan,
            "replication %d would take %d moves. Start them with: %s replication %d --epoch %d"
                .formatted(
                    replicas, plan.moves().size(), console.command(), replicas, plan.epoch()));
      } else if (noWait) {
        report(
            plan,
            "%d moves planned for replication %d (epoch %d). See: %s moves --watch"
                .formatted(plan.moves().size(), replicas, plan.epoch(), console.command()));
      } else {
        long ended = await(admin).epoch();
        report(
            new Move.Plan(ended, plan.moves(), 0),
            "every shard has %s (epoch %d)"
                .formatted(
                    replicas == 1 ? "1 replica, so a lost disk loses data" : replicas + " replicas",
                    ended));
      }
    }
    return ExitCode.OK;
  }

  private ClusterState await(KvAdmin admin) throws InterruptedException {
    String goesOn = "\nkv: interrupted; the moves continue. See: " + console.command() + " moves";
    try (var _ = Interruption.then(() -> console.say(goesOn))) {
      ClusterState state =
          new MoveWait(console, admin, "replication " + replicas, connection.json())
              .until(
                  now -> now.replication() != replicas || now.unfinishedMoves().isEmpty(),
                  _ -> true);
      if (state.replication() != replicas) {
        throw Failure.refused(
            "somebody has set the replication to %d meanwhile".formatted(state.replication()));
      }
      if (!state.hasReplication(replicas)) {
        throw Failure.refused(
            "moves were cancelled, so some shards have more or fewer replicas than %d. To finish, run again: %s replication %d"
                .formatted(replicas, console.command(), replicas));
      }
      return state;
    }
  }

  private void report(Move.Plan plan, String line) {
    printResult(
        MoveForm.json(plan)
            .with("replication", replicas)
            .with("dry_run", dryRun)
            .with("done", !dryRun && !noWait),
        line);
  }
}
