package io.ringhold.server.available;

import java.time.Duration;

/// Remembers that an AVAILABLE replica may have missed writes without a restart, because its node
/// was cut off or frozen. It has no log whose index would show that.
final class CutOffTracker {
  /// If two polls, normally a second apart, are further apart than this, the node was frozen.
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  /// The anti-entropy rounds needed to catch up. The first may have begun before the missed writes.
  private static final int ROUNDS_TO_CATCH_UP = 2;

  private long polledAtNanos;
  private int roundsDue;

  CutOffTracker(long nowNanos) {
    polledAtNanos = nowNanos;
  }

  /// @param isCutOff whether gossip says that all other replicas are down
  /// @param hasEndedRound whether the replica compared itself with all others since the last poll
  void poll(boolean isCutOff, boolean hasEndedRound, long nowNanos) {
    if (isCutOff || nowNanos - polledAtNanos > PAUSE_MAX.toNanos()) {
      roundsDue = ROUNDS_TO_CATCH_UP;
    } else if (hasEndedRound && roundsDue > 0) {
      roundsDue--;
    }
    polledAtNanos = nowNanos;
  }

  boolean isBehind() {
    return roundsDue > 0;
  }
}
