package io.ringhold.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/// Benchmarks a rolling restart: the longest write pause and the failures that clients see.
record RollingRestart(String store, long pauseMillis, long failed, long requests)
    implements Finding {
  private static final int CLIENTS = 64;
  private static final Duration BEFORE_AND_AFTER = Duration.ofSeconds(3);

  static RollingRestart of(Cluster cluster, Records records)
      throws IOException, InterruptedException {
    Subject subject = cluster.subject();
    cluster.awaitWhole();
    var pause = new Pause(System.nanoTime());
    var requests = new LongAdder();
    var failed = new LongAdder();
    var over = new AtomicBoolean();
    Runnable client =
        () -> {
          while (!over.get()) {
            requests.increment();
            try {
              Workload.PUT.request(subject.store(), records, ThreadLocalRandom.current());
              pause.acknowledged(System.nanoTime());
            } catch (RuntimeException e) {
              subject.logFirstFailure(e);
              failed.increment();
            }
          }
        };
    Duration longest;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < CLIENTS; i++) {
          threads.execute(client);
        }
        Thread.sleep(BEFORE_AND_AFTER);
        cluster.roll();
        Thread.sleep(BEFORE_AND_AFTER);
        longest = pause.longest(System.nanoTime());
      } finally {
        over.set(true);
      }
    }
    return new RollingRestart(subject.name(), longest.toMillis(), failed.sum(), requests.sum());
  }

  @Override
  public String line() {
    return "roll      %-9s writes pause for %d ms at most; %d of %d requests of %d clients failed"
        .formatted(store, pauseMillis, failed, requests, CLIENTS);
  }

  @Override
  public String json() {
    return "{\"store\":\"%s\",\"workload\":\"roll\",\"pause_millis\":%d,\"errors\":%d,\"requests\":%d}"
        .formatted(store, pauseMillis, failed, requests);
  }
}
