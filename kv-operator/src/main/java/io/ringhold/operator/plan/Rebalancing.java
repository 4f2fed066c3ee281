package io.ringhold.operator.plan;

import io.ringhold.operator.api.KvClusterSpec.Mode;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.KvView.Level;
import io.ringhold.operator.observe.ObservedState;
import java.util.Optional;

/// Decides when the operator starts a shard rebalance. The servers plan and carry out the moves.
final class Rebalancing {
  private Rebalancing() {}

  static Optional<Plan> limits(ObservedState seen) {
    KvView.Known kv = Planner.known(seen);
    var wanted = seen.spec().rebalance;
    // Older servers would refuse 0, which means automatic, and no rebalance would ever follow.
    int atOnce =
        wanted.movesAtOnce == 0 && !kv.knowsAutomaticMoves()
            ? kv.movesAtOnce()
            : wanted.movesAtOnce;
    return kv.movesAtOnce() == atOnce && kv.bytesPerSecond() == wanted.bytesPerSecond
        ? Optional.empty()
        : Optional.of(
            Plan.act(
                new Action.LimitMoves(atOnce, wanted.bytesPerSecond, kv.epoch()),
                Operation.Type.Rebalance,
                "",
                "Limit",
                "sets the limits of moves"));
  }

  static Optional<Plan> shards(ObservedState seen) {
    KvView.Known kv = Planner.known(seen);
    if (kv.moves() > 0) {
      return Optional.of(
          Plan.await(
              Operation.Type.Rebalance,
              "",
              "Moving",
              kv.movesPaused()
                  ? "the moves of shards are paused, %d to go; resume them: kv rebalance --resume"
                      .formatted(kv.moves())
                  : "moves shards, %d to go".formatted(kv.moves())));
    }
    if (kv.level() != Level.WHOLE) {
      return Optional.of(
          Plan.await(
              Operation.Type.Repair,
              "",
              "AwaitWhole",
              kv.adviceOr("waits until every shard is whole")));
    }
    return seen.spec().rebalance.mode == Mode.Manual || kv.imbalance() == 0
        ? Optional.empty()
        : Optional.of(
            Plan.act(
                new Action.Rebalance(kv.epoch()),
                Operation.Type.Rebalance,
                "",
                "Begin",
                "begins %d moves to even out the load".formatted(kv.imbalance())));
  }
}
