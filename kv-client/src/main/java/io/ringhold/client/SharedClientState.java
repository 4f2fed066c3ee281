package io.ringhold.client;

import java.util.function.Supplier;

/// The state that a client shares with the clients derived from it: the current
/// [ClusterConnection], and the leases and snapshots to release when it is closed.
final class SharedClientState implements AutoCloseable {
  private final Supplier<ClusterConnection> opening;
  private final HeldResources resources;
  private volatile ClusterConnection session;
  private volatile boolean hasChangedCluster;
  private boolean closed;

  SharedClientState(Supplier<ClusterConnection> opening, HeldResources resources) {
    this.opening = opening;
    this.resources = resources;
    session = opening.get();
  }

  ClusterConnection session() {
    return session;
  }

  HeldResources resources() {
    return resources;
  }

  boolean hasChangedCluster() {
    return hasChangedCluster;
  }

  /// All calls that find a session replaced get the same new one.
  synchronized ClusterConnection successorOf(ClusterConnection replaced) {
    if (!closed && session.equals(replaced)) {
      hasChangedCluster = true;
      session = opening.get();
    }
    return session;
  }

  @Override
  public void close() {
    resources.releaseAll();
    synchronized (this) {
      closed = true;
      session.channels().close();
    }
  }
}
