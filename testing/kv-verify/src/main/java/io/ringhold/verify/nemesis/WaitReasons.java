package io.ringhold.verify.nemesis;

import static java.util.stream.Collectors.joining;

import io.ringhold.client.ClusterState;
import io.ringhold.client.KvException;
import io.ringhold.client.Move;
import java.util.List;
import java.util.Locale;

/// Describes the moves, node states and refusals that a fault waits on, for messages to the user.
final class WaitReasons {
  private static final int MOVES_SHOWN = 6;

  private WaitReasons() {}

  static String refusal(KvException e) {
    return "the last answer was %s (%s)".formatted(e.reason(), e.getMessage());
  }

  /// Describes the unfinished moves, the running ones first, since planned moves wait for them.
  static String moves(ClusterState state) {
    List<Move> open = state.unfinishedMoves();
    if (open.isEmpty()) {
      return "no move is open";
    }
    return open.stream()
        .sorted((one, other) -> other.phase().compareTo(one.phase()))
        .limit(MOVES_SHOWN)
        .map(WaitReasons::move)
        .collect(
            joining(
                "; ",
                "%d open%s: ".formatted(open.size(), state.movesPaused() ? ", paused" : ""),
                ""));
  }

  static String move(Move move) {
    return "move %d of %s%s%s is %s%s"
        .formatted(
            move.id(),
            move.shard() == ClusterState.META ? "the meta group" : "shard " + move.shard(),
            move.from() == null ? "" : " from " + move.from(),
            move.to() == null ? "" : " to " + move.to(),
            move.phase(),
            move.note().isEmpty() ? "" : " (" + move.note() + ")");
  }

  static String node(ClusterState state, String node) {
    List<Integer> shards =
        state.shards().stream()
            .filter(shard -> shard.nodes().contains(node))
            .map(ClusterState.Placed::shard)
            .toList();
    return "%s is %s, has shards %s%s; %s"
        .formatted(
            node,
            state
                .member(node)
                .map(member -> member.state().name().toLowerCase(Locale.ROOT))
                .orElse("no member"),
            shards,
            state.metaVoters().contains(node) ? " and a vote in the meta group" : "",
            moves(state));
  }
}
