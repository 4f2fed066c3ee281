package io.ringhold.client;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Chooses the timeout of each RPC attempt, and raises it while the cluster is slow.
///
/// A cluster whose answers take longer than an attempt works only on requests that were given up.
/// It would never recover if each retry, and each new call, were as short. So after a timeout
/// attempts wait longer, until an answer comes quickly again, or nothing has timed out for a while.
final class AdaptiveTimeout {
  private static final int TIMES_AS_LONG = 3;

  /// A raised timeout ends once no attempt has timed out for this multiple of the usual timeout.
  private static final int ATTEMPTS_REMEMBERED = 10;

  private final Duration usual;
  private final LongSupplier nanos;
  private volatile boolean isSlow;
  private volatile long timedOutAtNanos;

  AdaptiveTimeout(Duration usual, LongSupplier nanos) {
    this.usual = usual;
    this.nanos = nanos;
  }

  Duration usual() {
    return usual;
  }

  void timedOut() {
    timedOutAtNanos = nanos.getAsLong();
    isSlow = true;
  }

  void answeredAfter(long tookNanos) {
    if (isSlow && tookNanos < usual.toNanos() / 2) {
      isSlow = false;
    }
  }

  /// Returns the next attempt's timeout: the usual one, or up to three times that after a recent
  /// timeout. It is raised only as far as `left`, the call's remaining time, still allows a retry.
  ///
  /// @param hasTimedOut whether an attempt of this call has timed out. The timeout then stays
  ///   raised, because quick answers to other calls may be from another shard
  Duration next(Duration left, boolean hasTimedOut) {
    Duration spare = left.minus(usual);
    return (hasTimedOut || wasSlowLately()) && spare.compareTo(usual) > 0
        ? Deadline.shorter(spare, usual.multipliedBy(TIMES_AS_LONG))
        : Deadline.shorter(left, usual);
  }

  private boolean wasSlowLately() {
    return isSlow && (nanos.getAsLong() - timedOutAtNanos) / ATTEMPTS_REMEMBERED < usual.toNanos();
  }
}
