package io.ringhold.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Benchmarks how long writes pause after `kill -9` of the leader.
///
/// @param pausesMillis the longest pause after each kill
record Failover(String store, List<Long> pausesMillis) implements Finding {
  private static final int KILLS = 5;
  private static final int WRITES = 400;
  private static final Duration BETWEEN_WRITES = Duration.ofMillis(5);

  static Failover of(Cluster cluster, Records records) throws IOException, InterruptedException {
    List<Long> pauses = new ArrayList<>();
    for (int kill = 0; kill < KILLS; kill++) {
      write(cluster.subject().store(), records); // a node that was just started is cold
      int leader = cluster.awaitWhole();
      cluster.kill(leader);
      pauses.add(write(cluster.subject().store(), records).toMillis());
      cluster.restart(leader);
      cluster.awaitWhole();
    }
    return new Failover(cluster.subject().name(), pauses);
  }

  /// Starts a put every 5 ms until 400 have succeeded, and returns the longest time without a
  /// success. A closed loop would hang in requests to the dead leader, and measure their timeout.
  private static Duration write(Store store, Records records) throws InterruptedException {
    long begun = System.nanoTime();
    var pause = new Pause(begun);
    var acknowledged = new AtomicInteger();
    Runnable put =
        () -> {
          try {
            Workload.PUT.request(store, records, ThreadLocalRandom.current());
            pause.acknowledged(System.nanoTime());
            acknowledged.incrementAndGet();
          } catch (RuntimeException _) {
            // Expected while there is no leader; it shows as a pause.
          }
        };
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      while (acknowledged.get() < WRITES && System.nanoTime() - begun < Cluster.TIMEOUT.toNanos()) {
        threads.execute(put);
        Thread.sleep(BETWEEN_WRITES);
      }
      return pause.longest(System.nanoTime());
    }
  }

  private long medianMillis() {
    return pausesMillis.stream().sorted().toList().get(pausesMillis.size() / 2);
  }

  @Override
  public String line() {
    return "failover  %-9s writes pause for %d ms after kill -9 of the leader; median of %s"
        .formatted(store, medianMillis(), pausesMillis);
  }

  @Override
  public String json() {
    return "{\"store\":\"%s\",\"workload\":\"failover\",\"pause_millis\":%d,\"pauses_millis\":%s}"
        .formatted(store, medianMillis(), pausesMillis);
  }
}
