package io.ringhold.server.membership;

import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.NextMoveStep.Group;
import io.ringhold.server.cluster.NextMoveStep.Replica;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Limits how long a move waits for its new voter to catch up, because the leader cannot tell a
/// slow replica from a partitioned or damaged one. It is not thread-safe.
final class CatchUpTimeouts {
  private record Lag(long move, long sinceNanos) {}

  private final Duration timeout;
  private final Map<Integer, Lag> byShard = new HashMap<>();

  CatchUpTimeouts(Duration timeout) {
    this.timeout = timeout;
  }

  /// Returns `Failed` once a move's new voter has lagged for the whole timeout, and else `Open`.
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
    return nowNanos - lag.sinceNanos() < timeout.toNanos()
        ? new Replica.Open()
        : new Replica.Failed("it does not catch up");
  }
}
