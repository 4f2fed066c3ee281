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
  /// The context key of a call's limiter. It is unset for methods exempt from admission control.
  public static final Context.Key<AdaptiveConcurrencyLimiter> OF_CALL =
      Context.key("ringhold-inflow");

  /// The queueing delay that counts as overload. It is well below the timeout of a client's
  /// attempt, and above a GC pause.
  static final Duration WAIT_MAX = Duration.ofMillis(200);

  /// The initial limit, and its floor unless clients abandon requests. It always admits a client
  /// with 256 calls in flight. The margin above 256 is needed because a call is counted until just
  /// after its response is sent, when the client's next call may already have arrived.
  public static final int LIMIT_MIN = 320;

  /// The limit's floor while clients abandon requests. Even a cold JVM on a shared core keeps up.
  static final int LIMIT_MIN_WHILE_ABANDONED = 32;

  private static final int LIMIT_MAX = 1 << 16;
  private static final double GROWTH = 1.1;
  private static final double SHRINKING = 0.75;

  private final AtomicInteger underWay = new AtomicInteger();
  private final AtomicBoolean sawAbandoned = new AtomicBoolean();
  private volatile int limit = LIMIT_MIN;
  private boolean waitedBefore;

  /// @return whether the request is admitted; if so, the caller must call [#leave] later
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

  /// Notes that a client gave up on a request, which lets the limit fall below its usual minimum.
  public static void abandoned(Context call) {
    if (OF_CALL.get(call) instanceof AdaptiveConcurrencyLimiter limiter) {
      limiter.abandoned();
    }
  }

  void abandoned() {
    sawAbandoned.set(true);
  }

  /// Takes a sample of the queueing delay; one thread does so about ten times a second. A short one
  /// raises the limit. Only two long ones in a row lower it, as one may be a pause or a burst.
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

  /// Like [#measured], but ignores short delays, which a starting node owes to refusing all calls.
  void measuredWhileStarting(Duration wait) {
    if (wait.compareTo(WAIT_MAX) > 0) {
      measured(wait);
    }
  }

  public int limit() {
    return limit;
  }
}
