package io.ringhold.server.transfer;

import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Limits the bytes per second that all checkpoint transfers of a node send. Each chunk reserves a
/// slot on one timeline, so parallel transfers share the rate, and a new limit applies at once.
public final class TransferRateLimiter {
  /// After a pause, a transfer may send a burst of as many bytes as the rate allows in this time.
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final LongSupplier bytesPerSecond;
  private final Time time;
  private long freeAt;

  /// @param bytesPerSecond is read before each piece; 0 or less means no limit
  public TransferRateLimiter(LongSupplier bytesPerSecond, Time time) {
    this.bytesPerSecond = bytesPerSecond;
    this.time = time;
    this.freeAt = time.nanos() - BURST_NANOS;
  }

  /// Waits until this many bytes may be sent.
  public void acquire(int bytes) throws InterruptedException {
    long rate = bytesPerSecond.getAsLong();
    if (rate > 0) {
      long wait = reserve(bytes, rate);
      if (wait > 0) {
        time.pass(Duration.ofNanos(wait));
      }
    }
  }

  private synchronized long reserve(int bytes, long rate) {
    long now = time.nanos();
    long begin = Math.max(freeAt, now - BURST_NANOS);
    freeAt = begin + (long) (bytes * 1e9 / rate);
    return begin - now;
  }
}
