package io.ringhold.server.edge.load;

import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// Admission control: limits a node's in-flight client requests, by how long they wait for a
/// thread. The excess is rejected before it costs anything, so that the rest finishes in time.
///
/// The limit begins low, because a new process is slow. It grows while nobody waits, and is soon
/// without effect on a node that keeps up. It falls below its first value only on a node that is so
/// slow that clients give up their requests (ADR 27).
public final class AdaptiveConcurrencyLimiter {
  /// Set for the calls that an overloaded node refuses.
  public static final Context.Key<AdaptiveConcurrencyLimiter> OF_CALL =
      Context.key("ringhold-inflow");

  /// Well below the time after which clients give up an attempt, and above a pause of the
  /// collector.
  static final Duration WAIT_MAX = Duration.ofMillis(200);

  /// A client with 256 calls under way is not refused as long as all clients wait for their
  /// answers. It takes some more than that, because a call leaves only after its answer, when the
  /// next may be here.
  public static final int LIMIT_MIN = 320;

  /// Even a new process on a shared core answers this many requests before their clients give up.
  static final int LIMIT_MIN_WHILE_ABANDONED = 32;

  private static final int LIMIT_MAX = 1 << 16;
  private static final double GROWTH = 1.1;
  private static final double SHRINKING = 0.75;

  private final AtomicInteger underWay = new AtomicInteger();
  private final AtomicBoolean sawAbandoned = new AtomicBoolean();
  private volatile int limit = LIMIT_MIN;
  private boolean waitedBefore;

  /// @return whether the request may go on; then [#leave] must follow
  public boolean enter() {
    if (underWay.incrementAndGet() <= limit) {
      return true;
    }
    leave();
    return false;
  }

  public void leave() {
    underWay.decrementAndGet();
  }

  /// Notes that the client of a request has not waited for the answer.
  public void abandoned() {
    sawAbandoned.set(true);
  }

  /// For one thread, about ten times a second. One long wait is a pause or a burst; two in a row
  /// are a queue.
  public void measured(Duration wait) {
    boolean waits = wait.compareTo(WAIT_MAX) > 0;
    int lowest =
        sawAbandoned.getAndSet(false) ? LIMIT_MIN_WHILE_ABANDONED : Math.min(limit, LIMIT_MIN);
    if (!waits) {
      limit = Math.min(LIMIT_MAX, (int) (limit * GROWTH));
    } else if (waitedBefore) {
      limit = Math.max(lowest, (int) (Math.min(limit, underWay.get()) * SHRINKING));
    }
    waitedBefore = waits;
  }

  public int limit() {
    return limit;
  }
}
