package io.ringhold.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Benchmarks how often in a second clients take a lock that they release at once.
///
/// @param handovers the acquisitions a second in which the lock went to another client
record Locks(String store, double handovers, double acquisitions) implements Finding {
  private static final int CLIENTS = 8;
  private static final Duration WARM_UP = Duration.ofSeconds(15);
  private static final Duration MEASURED = Duration.ofSeconds(5);

  static Locks of(Cluster cluster) throws InterruptedException, ExecutionException {
    long begin = System.nanoTime() + WARM_UP.toNanos();
    Queue<Integer> holders = new ConcurrentLinkedQueue<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        int client = i;
        clients.add(threads.submit(() -> compete(cluster, client, begin, holders)));
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
    return counted(cluster.subject().name(), List.copyOf(holders));
  }

  private static void compete(Cluster cluster, int client, long begin, Queue<Integer> holders) {
    try (Locker locker = cluster.locker(client)) {
      while (System.nanoTime() - begin < MEASURED.toNanos()) {
        locker.holding(() -> {
          long nanos = System.nanoTime() - begin;
          if (nanos >= 0 && nanos < MEASURED.toNanos()) {
            holders.add(client);
          }
        });
      }
    }
  }

  static Locks counted(String store, List<Integer> holders) {
    long handovers =
        IntStream.range(1, holders.size())
            .filter(i -> !holders.get(i).equals(holders.get(i - 1)))
            .count();
    double seconds = MEASURED.toMillis() / 1e3;
    return new Locks(store, handovers / seconds, holders.size() / seconds);
  }

  @Override
  public String line() {
    return String.format(
        Locale.ROOT,
        "locks     %-9s %,.1f handovers a second between %d clients; the lock was taken %,.1f times a second",
        store,
        handovers,
        CLIENTS,
        acquisitions);
  }

  @Override
  public String json() {
    return String.format(
        Locale.ROOT,
        "{\"store\":\"%s\",\"workload\":\"locks\",\"handovers_per_second\":%.1f,\"acquisitions_per_second\":%.1f}",
        store,
        handovers,
        acquisitions);
  }
}
