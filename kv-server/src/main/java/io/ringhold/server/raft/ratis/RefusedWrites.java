package io.ringhold.server.raft.ratis;

import java.time.Duration;

/// Writes that a leader has refused one after the other because it hands its leadership over.
///
/// Ratis 3.3.0 forgets to end a handover that fails at once, as when its target has just gone
/// (`TransferLeadership.start`): such a leader stays the leader and takes no write any more.
public final class RefusedWrites {
  private final Duration handover;
  private long firstNanos;
  private long lastNanos;
  private boolean any;

  public RefusedWrites(Duration handover) {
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
