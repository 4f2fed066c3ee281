package io.ringhold.server.membership;

import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.NextStep.Group;
import io.ringhold.server.cluster.NextStep.Replica;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Gives a new voter some time to become current. It may be slow, cut off or damaged: its leader
/// cannot tell, and a move must not wait for it without end. For the mover's thread only.
final class Laggards {
  private record Lag(long move, long sinceNanos) {}

  private final Duration patience;
  private final Map<Integer, Lag> byShard = new HashMap<>();

  Laggards(Duration patience) {
    this.patience = patience;
  }

  /// How the replica stands that the move brings.
  Replica judge(Move move, Group group, long nowNanos) {
    if (!(group instanceof Group.Led led && led.lags(move.to()))) {
      byShard.remove(move.shard());
      return new Replica.Open();
    }
    Lag lag =
        byShard.merge(
            move.shard(),
            new Lag(move.id(), nowNanos),
            (known, now) -> known.move() == now.move() ? known : now);
    return nowNanos - lag.sinceNanos() < patience.toNanos()
        ? new Replica.Open()
        : new Replica.Failed("it does not catch up");
  }
}
