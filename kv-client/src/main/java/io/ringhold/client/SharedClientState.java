package io.ringhold.client;

import java.util.function.Supplier;

/// The state that a client shares with the clients derived from it: the current
/// [ClusterConnection], and the leases and snapshots to release when it is closed.
final class SharedClientState implements AutoCloseable {
  private final Supplier<ClusterConnection> opening;
  private final HeldResources resources;
  private volatile ClusterConnection connection;
  private volatile boolean hasChangedCluster;
  private boolean closed;

  SharedClientState(Supplier<ClusterConnection> opening, HeldResources resources) {
    this.opening = opening;
    this.resources = resources;
    connection = opening.get();
  }

  ClusterConnection connection() {
    return connection;
  }

  HeldResources resources() {
    return resources;
  }

  boolean hasChangedCluster() {
    return hasChangedCluster;
  }

  /// Returns the connection that succeeds `replaced`, whose endpoints now lead to its recovery. The
  /// first caller opens it, and later callers get the same one.
  synchronized ClusterConnection successorOf(ClusterConnection replaced) {
    if (!closed && connection.equals(replaced)) {
      hasChangedCluster = true;
      ClusterConnection successor = opening.get();
      successor.channels().verifier().succeed(replaced.channels().verifier());
      connection = successor;
    }
    return connection;
  }

  @Override
  public void close() {
    resources.releaseAll();
    synchronized (this) {
      closed = true;
      connection.channels().close();
    }
  }
}
