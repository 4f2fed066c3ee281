package io.ringhold.client;

import java.util.function.Supplier;

/// What all views of one client share: the session with the cluster that the endpoints lead to, and
/// what must be given back when the client is closed.
final class Connection implements AutoCloseable {
  private final Supplier<Session> opening;
  private final Resources resources;
  private volatile Session session;
  private volatile boolean hasChangedCluster;
  private boolean closed;

  Connection(Supplier<Session> opening, Resources resources) {
    this.opening = opening;
    this.resources = resources;
    session = opening.get();
  }

  Session session() {
    return session;
  }

  Resources resources() {
    return resources;
  }

  boolean hasChangedCluster() {
    return hasChangedCluster;
  }

  /// All calls that find a session replaced get the same new one.
  synchronized Session successorOf(Session replaced) {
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
