package io.ringhold.server.raft.ratis;

import java.time.Duration;

/// Measures how long a leader has been refusing every write because of a leadership transfer.
///
/// Ratis 3.3.0 forgets to end a handover that fails at once, as when its target has just gone
/// (`TransferLeadership.start`): such a leader stays the leader and takes no write any more.
public final class HandoverStallTracker {
  private final Duration handover;
  private long firstNanos;
  private long lastNanos;
  private boolean any;

  public HandoverStallTracker(Duration handover) {
    this.handover = handover;
  }

  public synchronized void refused() {
    long now = System.nanoTime();
    // Refusals that are further apart may belong to two different handovers.
    if (!any || now - lastNanos > handover.toNanos()) {
      firstNanos = now;
    }
    any = true;
    lastNanos = now;
  }

  /// Resets the stall time. Call it when a write is not refused for a handover, or on a step-down.
  public synchronized void end() {
    any = false;
  }

  /// Returns the time from the first refused write to the last, or zero if there is no stall.
  public synchronized Duration lasted() {
    return any ? Duration.ofNanos(lastNanos - firstNanos) : Duration.ZERO;
  }
}
