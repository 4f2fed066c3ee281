package io.ringhold.verify;

import static java.util.Objects.requireNonNullElse;
import static org.awaitility.Awaitility.await;

import io.ringhold.fixtures.Seeds;
import io.ringhold.verify.nemesis.FaketimeClocks;
import io.ringhold.verify.nemesis.FaultKind;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.Nemesis;
import io.ringhold.verify.nemesis.NetworkNamespaces;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster of three nodes, and what happens to it during a test: a split, and the death of a
/// leader. `-Dringhold.faults=kill,partition,clock` adds faults of `kv verify`, which need root.
final class Faults implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(4);

  static final Set<FaultKind> KINDS =
      Stream.of(System.getProperty("ringhold.faults", "").split(","))
          .flatMap(word -> FaultKind.of(word).stream())
          .collect(Collectors.toSet());

  final ProcessCluster cluster;
  private final @Nullable NetworkNamespaces network;
  private final @Nullable FaketimeClocks clocks;
  private final FaultLog log;

  Faults(Clusters clusters) throws IOException {
    network = KINDS.isEmpty() ? null : NetworkNamespaces.create();
    clocks =
        network != null && KINDS.contains(FaultKind.CLOCK)
            ? FaketimeClocks.over(network, clusters.directory())
            : null;
    log = FaultLog.create(clusters.directory().resolve("faults.jsonl"));
    cluster =
        clusters.prepare(
            3,
            1,
            clocks != null ? clocks : requireNonNullElse(network, NodeEnvironment.loopback()));
    (KINDS.isEmpty() ? Timeouts.HALF : Timeouts.FULL).on(cluster).start();
  }

  /// Returns when all is healed, and `done` has reached the goal.
  void during(AtomicLong done, long goal, List<Future<?>> workers) throws Exception {
    try (var client = cluster.client(TIMEOUT)) {
      awaitProgress(done, done.get() + 100, workers);
      SplitsIT.split(client.admin(), 0, 1);
      awaitProgress(done, done.get() + 100, workers);
      ServerProcess leader = cluster.busiestLeader(client);
      leader.kill();
      awaitProgress(done, done.get() + 100, workers);
      cluster.start();
    }
    try (var nemesis =
        new Nemesis(
            cluster,
            network,
            null,
            clocks,
            log,
            _ -> {},
            awaited -> System.out.println("fault: " + awaited),
            KINDS,
            workers.size(),
            TIMEOUT,
            Seeds.next("faults"))) {
      nemesis.start();
      awaitProgress(done, goal, workers);
      nemesis.stop();
      log.events().forEach(event -> System.out.println("fault: " + event));
      nemesis.violations().forEach(stuck -> System.out.println("did not end: " + stuck));
      nemesis
          .failures()
          .forEach(failure -> System.out.println("could not start or undo a fault: " + failure));
    }
  }

  /// Fails when nothing happens for a long time, or with the error of a worker.
  static void awaitProgress(AtomicLong done, long goal, List<Future<?>> workers) throws Exception {
    while (done.get() < goal) {
      long before = done.get();
      await()
          .atMost(TIMEOUT)
          .until(() ->
              done.get() > before || before >= goal || workers.stream().anyMatch(Future::isDone));
      for (Future<?> worker : workers) {
        if (worker.isDone()) {
          worker.get();
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (network;
        clocks;
        log) {
      cluster.close();
    }
  }
}
