package io.ringhold.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;

/// Limits the reads of a backup to a [BackupRate], for any number of threads.
///
/// The adaptive rate works and rests in turns. It compares the clients' latency in the two, so it
/// need not know what latency is normal, and follows a load that changes.
final class BackupThrottle {
  /// The most file copies or other reads at once. For S3, each can have a table in a temporary
  /// file.
  static final int STEPS_AT_ONCE =
      Math.clamp(2L * Runtime.getRuntime().availableProcessors(), 8, 16);

  /// The fraction of their throughput that clients may lose to the backup on average.
  private static final double LOSS_MAX = 0.05;

  private static final long TURN_NANOS = Duration.ofMillis(500).toNanos();
  private static final long REST_NANOS_MIN = Duration.ofMillis(100).toNanos();
  private static final long REST_NANOS_MAX = Duration.ofSeconds(30).toNanos();

  /// A number of client operations, and the sum of their latencies.
  record Served(long operations, double nanos) {
    static final Served NONE = new Served(0, 0);

    Served plus(Served other) {
      return new Served(operations + other.operations, nanos + other.nanos);
    }

    /// Whether the summed latencies exceed 5 % of the period, so pausing the backup is worthwhile.
    boolean mattersIn(long periodNanos) {
      return nanos > LOSS_MAX * periodNanos;
    }

    double latency() {
      return nanos / operations;
    }
  }

  /// The throttle's source of client latencies and of time, which tests replace.
  interface Probe {
    /// Returns the client operations that the cluster has served since the previous call.
    Served served() throws InterruptedException;

    default long nanos() {
      return System.nanoTime();
    }

    default void sleep(long nanos) throws InterruptedException {
      Thread.sleep(Duration.ofNanos(nanos));
    }
  }

  interface Step {
    /// Performs one read of the backup, such as a file copy, and returns its size in bytes.
    long run() throws IOException;
  }

  private final BackupRate rate;
  private final Probe probe;
  private final Semaphore permits = new Semaphore(STEPS_AT_ONCE);

  /// The lock that each read takes to begin. The throttle holds it while it pauses the backup.
  private final ReentrantLock admission = new ReentrantLock(true);

  private long turnBeganAt;
  private long paidUntil;

  /// Whether clients were active in the backup's last pause. If so, the backup pauses again even if
  /// it then sees no client requests, because its own reads may have stalled them.
  private boolean hadClients;

  /// The estimated fraction of their throughput that clients lose while the backup works.
  private double loss = 0.25;

  BackupThrottle(BackupRate rate, Probe probe) throws InterruptedException {
    this.rate = rate;
    this.probe = probe;
    if (rate instanceof BackupRate.Adaptive) {
      var _ = probe.served();
    }
    turnBeganAt = probe.nanos();
    paidUntil = turnBeganAt;
  }

  /// Returns the throttle for digest reads: with a fixed rate a separate one, otherwise this one.
  BackupThrottle forDigests() throws InterruptedException {
    return rate instanceof BackupRate.Fixed ? new BackupThrottle(rate, probe) : this;
  }

  /// Runs a step when the rate allows. `knownBytes` are charged before it, and the rest after it.
  void run(long knownBytes, Step step) throws IOException, InterruptedException {
    probe.sleep(Math.max(0, pay(probe.nanos(), knownBytes) - probe.nanos()));
    enter();
    try {
      long beganAt = probe.nanos();
      var _ = pay(beganAt, step.run() - knownBytes);
    } finally {
      permits.release();
    }
  }

  /// Charges bytes to a fixed rate limit, and returns when their read may begin: `at` or later.
  private synchronized long pay(long at, long bytes) {
    long begin = Math.max(paidUntil, at);
    if (rate instanceof BackupRate.Fixed(long bytesPerSecond) && bytesPerSecond > 0) {
      paidUntil = begin + (long) (bytes * 1e9 / bytesPerSecond);
    }
    return begin;
  }

  private void enter() throws InterruptedException {
    admission.lockInterruptibly();
    try {
      if (rate instanceof BackupRate.Adaptive && probe.nanos() - turnBeganAt >= TURN_NANOS) {
        Served served = probe.served();
        if (hadClients || served.mattersIn(probe.nanos() - turnBeganAt)) {
          rest(served);
        }
        turnBeganAt = probe.nanos();
      }
      permits.acquire();
    } finally {
      admission.unlock();
    }
  }

  private void rest(Served soFar) throws InterruptedException {
    // A step that went on would slow the clients in the rest too, and hide what the backup costs.
    permits.acquire(STEPS_AT_ONCE);
    permits.release(STEPS_AT_ONCE);
    Served working = soFar.plus(probe.served());
    long worked = probe.nanos() - turnBeganAt;
    long rest = Math.clamp((long) (worked * (loss / LOSS_MAX - 1)), REST_NANOS_MIN, REST_NANOS_MAX);
    probe.sleep(rest);
    Served resting = probe.served();
    hadClients = resting.mattersIn(rest);
    if (resting.operations() > 0) {
      double seen =
          working.operations() == 0
              ? 1
              : Math.max(0, 1 - resting.latency() / working.latency())
                  * Math.min(1, working.nanos() / worked);
      // It falls slowly, because one long scan that ends in a rest hides the loss.
      loss += (seen - loss) / (seen > loss ? 2 : 4);
    }
  }
}
