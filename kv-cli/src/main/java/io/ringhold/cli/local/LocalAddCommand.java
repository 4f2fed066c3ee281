package io.ringhold.cli.local;

import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.moves.MoveWait;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.Move;
import io.ringhold.tooling.connection.EpochRetry;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "add",
    header = "Adds a node to the cluster and moves its share of the shards to it.",
    description = {
      "Waits until the moves have ended. Ctrl-C stops the waiting, not the moves. The node keeps",
      "running after this command."
    })
final class LocalAddCommand extends LocalSubcommand {
  @Option(names = "--no-rebalance", description = "Move no shards to the new node.")
  private boolean noRebalance;

  @Option(names = "--no-wait", description = "Return as soon as the moves are planned.")
  private boolean noWait;

  LocalAddCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterDirectory directory = data.existing(console);
    try (var client = LocalClient.open(directory.read())) {
      join(directory, new Servers(directory, console));
      if (!noRebalance) {
        rebalance(client.admin());
      }
    }
    printResult(directory);
    return ExitCode.OK;
  }

  private void join(ClusterDirectory directory, Servers servers) throws InterruptedException {
    Cluster cluster = directory.read();
    var node = Cluster.Node.fresh(directory.unusedNumber(cluster));
    servers.requireFreePorts(cluster, List.of(node));
    directory.update(now -> now.with(node));
    try {
      servers.start(node.number());
      say(node.name() + " starts (log: " + directory.logOf(node) + ")");
      servers.awaitReady(List.of(node.number()), (_, _) -> say(node.name() + " has joined"));
    } catch (Failure e) {
      if (!directory.read().node(node.number()).isRunning()) {
        directory.update(now -> now.without(node.number()));
      }
      throw e;
    }
  }

  private void rebalance(KvAdmin admin) throws InterruptedException {
    int shards = admin.cluster().known().shards().size();
    Move.Plan plan = EpochRetry.change(admin, admin::rebalance);
    boolean splits = plan.splits() > 0;
    say(
        splits
            ? "shards are split until every node can hold a replica, and then spread (epoch %d)"
                .formatted(plan.epoch())
            : "%d moves planned (epoch %d)".formatted(plan.moves().size(), plan.epoch()));
    if (noWait || (!splits && plan.moves().isEmpty())) {
      return;
    }
    var ids = plan.moves().stream().map(Move::id).collect(Collectors.toSet());
    Predicate<Move> ours = move -> splits || ids.contains(move.id());
    String goesOn = "\nkv: interrupted; the moves continue. See: " + console.command() + " moves";
    try (var _ = Interruption.then(() -> console.say(goesOn))) {
      new MoveWait(console, admin, "rebalance", output.json())
          .until(
              state ->
                  state.shards().size() >= shards + plan.splits()
                      && state.unfinishedMoves().stream().noneMatch(ours),
              ours);
    }
    say("the moves have ended");
  }
}
