package io.ringhold.client;

import java.time.Duration;

/// How long the attempts of a client may take.
///
/// A cluster whose answers take longer than an attempt works only on requests that were given up.
/// It would never recover if each retry, and each new call, were as short. So after a timeout
/// attempts wait longer, until an answer comes quickly again.
final class Patience {
  private static final int TIMES_AS_LONG = 3;

  private final Duration usual;
  private volatile boolean isSlow;

  Patience(Duration usual) {
    this.usual = usual;
  }

  Duration usual() {
    return usual;
  }

  void timedOut() {
    isSlow = true;
  }

  void answeredAfter(long nanos) {
    if (isSlow && nanos < usual.toNanos() / 2) {
      isSlow = false;
    }
  }

  /// The node may be dead instead of slow, so a longer attempt leaves time for a usual one.
  ///
  /// @param left of the call's deadline
  /// @param hasTimedOut this call has; quick answers to others may be from another shard
  Duration next(Duration left, boolean hasTimedOut) {
    Duration spare = left.minus(usual);
    return (isSlow || hasTimedOut) && spare.compareTo(usual) > 0
        ? shorter(spare, usual.multipliedBy(TIMES_AS_LONG))
        : shorter(left, usual);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
