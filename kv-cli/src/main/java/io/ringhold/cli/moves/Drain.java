package io.ringhold.cli.moves;

import io.ringhold.cli.display.Interruption;
import io.ringhold.client.ClusterState;
import io.ringhold.client.ClusterState.MemberState;
import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import java.util.List;

/// Waits until a node that drains is proven to hold nothing. Ctrl-C ends the waiting, not the
/// drain.
public record Drain(Console console, KvAdmin admin, String node) {
  /// Whether the node is draining already, so that the caller need only wait for the drain.
  public boolean isUnderWay() {
    return isDraining(admin.cluster().known());
  }

  public ClusterState await(boolean quiet) throws InterruptedException {
    String goesOn =
        "kv: interrupted; the drain of %s continues. See: %s moves. To cancel it: %s node undrain %s"
            .formatted(node, console.command(), console.command(), node);
    try (var _ = Interruption.then(() -> console.say("\n" + goesOn))) {
      var state =
          new MoveWait(console, admin, "drain of " + node, quiet)
              .until(now -> now.isDrained(node) || !isDraining(now), move -> move.concerns(node));
      if (!isDraining(state)) {
        throw Failure.refused(node + " is not draining any more: somebody cancelled the drain");
      }
      return state;
    }
  }

  /// Returns a line for each draining node that says what it waits for. `command` is how the user
  /// calls this program, such as `kv`.
  public static List<String> waits(ClusterState state, String command) {
    return state.members().stream()
        .filter(member -> member.state() == MemberState.DRAINING)
        .map(member -> member.node() + " " + waits(state, member.node(), command))
        .toList();
  }

  private static String waits(ClusterState state, String node, String command) {
    if (state.isDrained(node)) {
      return "is drained, and waits for: %s node remove %s".formatted(command, node);
    }
    long moves = state.unfinishedMoves().stream().filter(move -> move.concerns(node)).count();
    if (moves > 0) {
      return "drains, and waits for %d of the moves".formatted(moves);
    }
    boolean placed =
        state.metaVoters().contains(node)
            || state.shards().stream().anyMatch(shard -> shard.nodes().contains(node));
    return placed
        ? "drains, and waits for new moves, which are planned when no other is open"
        : "drains, and waits for its replicas of AVAILABLE keyspaces, which move while all their nodes run";
  }

  private boolean isDraining(ClusterState state) {
    return state.member(node).filter(m -> m.state() == MemberState.DRAINING).isPresent();
  }
}
