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
    // Those that are further apart may be of two handovers.
    if (!any || now - lastNanos > handover.toNanos()) {
      firstNanos = now;
    }
    any = true;
    lastNanos = now;
  }

  /// A write has met with something else, or what was wrong has been dealt with.
  public synchronized void end() {
    any = false;
  }

  /// From the first one to the last.
  public synchronized Duration lasted() {
    return any ? Duration.ofNanos(lastNanos - firstNanos) : Duration.ZERO;
  }
}
