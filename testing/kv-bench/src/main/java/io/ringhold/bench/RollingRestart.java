package io.ringhold.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/// Benchmarks a rolling restart: the longest write pause, the failures and the rate.
///
/// @param before acknowledged puts a second before the first node stops
/// @param during the same from then until the last node is back
record RollingRestart(
    String store,
    long pauseMillis,
    long failed,
    long requests,
    double before,
    double during,
    Duration took)
    implements Finding {
  private static final int CLIENTS = 64;
  private static final Duration BEFORE_AND_AFTER = Duration.ofSeconds(3);
  private static final Duration BASELINE = Duration.ofSeconds(5);

  static RollingRestart of(Cluster cluster, Records records)
      throws IOException, InterruptedException {
    Subject subject = cluster.subject();
    cluster.awaitWhole();
    var pause = new Pause(System.nanoTime());
    var requests = new LongAdder();
    var acknowledged = new LongAdder();
    var failed = new LongAdder();
    var over = new AtomicBoolean();
    Runnable client =
        () -> {
          while (!over.get()) {
            requests.increment();
            try {
              Workload.PUT.request(subject.store(), records, ThreadLocalRandom.current());
              pause.acknowledged(System.nanoTime());
              acknowledged.increment();
            } catch (RuntimeException e) {
              subject.logFirstFailure(e);
              failed.increment();
            }
          }
        };
    Duration longest;
    Duration took;
    double before;
    double during;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < CLIENTS; i++) {
          threads.execute(client);
        }
        Thread.sleep(BEFORE_AND_AFTER);
        long settled = System.nanoTime();
        acknowledged.reset();
        Thread.sleep(BASELINE);
        long began = System.nanoTime();
        before = acknowledged.sumThenReset() * 1e9 / (began - settled);
        cluster.roll();
        took = Duration.ofNanos(System.nanoTime() - began);
        during = acknowledged.sum() * 1e9 / took.toNanos();
        Thread.sleep(BEFORE_AND_AFTER);
        longest = pause.longest(System.nanoTime());
      } finally {
        over.set(true);
      }
    }
    return new RollingRestart(
        subject.name(), longest.toMillis(), failed.sum(), requests.sum(), before, during, took);
  }

  private double share() {
    return during / Math.max(1, before);
  }

  @Override
  public String line() {
    return String.format(
        Locale.ROOT,
        "roll      %-9s writes pause for %d ms at most; %d of %d requests of %d clients failed; %.2f of the rate before (goal 0.7): %,.0f of %,.0f puts/s for %d s",
        store,
        pauseMillis,
        failed,
        requests,
        CLIENTS,
        share(),
        during,
        before,
        took.toSeconds());
  }

  @Override
  public String json() {
    return String.format(
        Locale.ROOT,
        "{\"store\":\"%s\",\"workload\":\"roll\",\"pause_millis\":%d,\"errors\":%d,\"requests\":%d,"
            + "\"before_operations_per_second\":%.1f,\"operations_per_second\":%.1f,\"share\":%.3f,\"roll_millis\":%d}",
        store,
        pauseMillis,
        failed,
        requests,
        before,
        during,
        share(),
        took.toMillis());
  }
}
