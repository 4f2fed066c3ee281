package io.ringhold.server.raft.log;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells replicas that are catching up from those that are away or current: their commit index was
/// far behind, and has risen lately. Only one thread at a time may use it.
public final class CatchUpTracker {
  /// A replica whose commit index stalls this long is not catching up. This allows for a restart.
  static final Duration AWAY_AFTER = Duration.ofMinutes(1);

  /// @param caughtUpAtNanos when the index last rose from far behind, or null
  private record Progress(long commitIndex, boolean isBehind, @Nullable Long caughtUpAtNanos) {}

  private Map<String, Progress> progressByPeer = Map.of();

  /// Returns the commit indexes of the replicas that are catching up: their index is below
  /// `behindBelow`, and has risen within [#AWAY_AFTER]. `commitIndexes` is by peer id.
  public List<Long> catchingUp(Map<String, Long> commitIndexes, long behindBelow, long nowNanos) {
    var current = new HashMap<String, Progress>();
    commitIndexes.forEach((peer, index) -> {
      Progress known = progressByPeer.get(peer);
      boolean isBehind = index < behindBelow;
      Long at = null;
      if (known != null && known.isBehind() && isBehind) {
        boolean hasRisen = known.commitIndex() > 0 && index > known.commitIndex();
        at = hasRisen ? Long.valueOf(nowNanos) : known.caughtUpAtNanos();
      }
      current.put(peer, new Progress(index, isBehind, at));
    });
    progressByPeer = current;
    return current.values().stream()
        .filter(progress ->
            progress.caughtUpAtNanos() instanceof Long at && nowNanos - at < AWAY_AFTER.toNanos())
        .map(Progress::commitIndex)
        .toList();
  }
}
