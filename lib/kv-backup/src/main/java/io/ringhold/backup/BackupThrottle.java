package io.ringhold.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;

/// Limits the reads of a backup to a [BackupRate], for any number of threads.
///
/// The adaptive pace works and rests in turns. It compares the clients' latency in the two, so it
/// need not know what latency is normal, and follows a load that changes.
final class BackupThrottle {
  /// A step holds one table, so this bounds the memory.
  static final int STEPS_AT_ONCE = 8;

  /// The part of their throughput that clients may lose on average.
  private static final double LOSS_MAX = 0.05;

  private static final long TURN_NANOS = Duration.ofMillis(500).toNanos();
  private static final long REST_NANOS_MIN = Duration.ofMillis(100).toNanos();
  private static final long REST_NANOS_MAX = Duration.ofSeconds(30).toNanos();

  /// Operations of clients, and the sum of their latencies.
  record Served(long operations, double nanos) {
    static final Served NONE = new Served(0, 0);

    Served plus(Served other) {
      return new Served(operations + other.operations, nanos + other.nanos);
    }

    /// Clients cannot lose more time than they spend waiting.
    boolean mattersIn(long periodNanos) {
      return nanos > LOSS_MAX * periodNanos;
    }

    double latency() {
      return nanos / operations;
    }
  }

  /// The clients and the time. Tests have their own.
  interface Surroundings {
    /// Since the last call.
    Served served() throws InterruptedException;

    default long nanos() {
      return System.nanoTime();
    }

    default void sleep(long nanos) throws InterruptedException {
      Thread.sleep(Duration.ofNanos(nanos));
    }
  }

  interface Step {
    /// Returns how many bytes it has read.
    long run() throws IOException;
  }

  private final BackupRate pace;
  private final Surroundings around;
  private final Semaphore places = new Semaphore(STEPS_AT_ONCE);

  /// No step begins while another thread holds it.
  private final ReentrantLock entrance = new ReentrantLock(true);

  private long turnBeganAt;
  private long paidUntil;

  /// In the last rest. Clients that the work stalls finish nothing, and look like no clients.
  private boolean hadClients;

  /// The part of their throughput that clients lose while the backup works. At first a guess.
  private double loss = 0.25;

  BackupThrottle(BackupRate pace, Surroundings around) throws InterruptedException {
    this.pace = pace;
    this.around = around;
    if (pace instanceof BackupRate.Adaptive) {
      var _ = around.served();
    }
    turnBeganAt = around.nanos();
    paidUntil = turnBeganAt;
  }

  /// For bytes that stay on the nodes. They have a fixed rate for themselves, but share the rests.
  BackupThrottle forDigests() throws InterruptedException {
    return pace instanceof BackupRate.Fixed ? new BackupThrottle(pace, around) : this;
  }

  /// @param knownBytes count at once, so that steps at a fixed rate do not all begin together
  void run(long knownBytes, Step step) throws IOException, InterruptedException {
    around.sleep(Math.max(0, pay(around.nanos(), knownBytes) - around.nanos()));
    enter();
    try {
      long beganAt = around.nanos();
      var _ = pay(beganAt, step.run() - knownBytes);
    } finally {
      places.release();
    }
  }

  /// Returns when the bytes before these are paid for.
  private synchronized long pay(long at, long bytes) {
    long begin = Math.max(paidUntil, at);
    if (pace instanceof BackupRate.Fixed(long rate) && rate > 0) {
      paidUntil = begin + (long) (bytes * 1e9 / rate);
    }
    return begin;
  }

  private void enter() throws InterruptedException {
    entrance.lockInterruptibly();
    try {
      if (pace instanceof BackupRate.Adaptive && around.nanos() - turnBeganAt >= TURN_NANOS) {
        Served served = around.served();
        if (hadClients || served.mattersIn(around.nanos() - turnBeganAt)) {
          rest(served);
        }
        turnBeganAt = around.nanos();
      }
      places.acquire();
    } finally {
      entrance.unlock();
    }
  }

  private void rest(Served soFar) throws InterruptedException {
    // A step that went on would slow the clients in the rest too, and hide what the backup costs.
    places.acquire(STEPS_AT_ONCE);
    places.release(STEPS_AT_ONCE);
    Served working = soFar.plus(around.served());
    long worked = around.nanos() - turnBeganAt;
    long rest = Math.clamp((long) (worked * (loss / LOSS_MAX - 1)), REST_NANOS_MIN, REST_NANOS_MAX);
    around.sleep(rest);
    Served resting = around.served();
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
