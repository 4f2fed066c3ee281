package io.ringhold.verify.workload;

import static io.ringhold.verify.workload.RandomNodeClient.addresses;

import io.ringhold.client.ClusterMap;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.ReadLevel;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Runs the non-transactional clients of `kv verify`, each with one operation outstanding.
public final class WorkloadRunner implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration RESOLVING_MAX = Duration.ofSeconds(10);

  /// The timeout of the calls that a run depends on: its first call and its final scan.
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// The number of `KvClient`s. Each caches its own cluster map, so some ask a deposed leader.
  private static final int MAPS = ClientGroup.CLIENTS_MIN;

  /// The number of extra clients for increments, TTLs and range requests. It is low, because their
  /// deletions have no known version, and so weaken the check for unexplained versions.
  private static final int VERB_CLIENTS = 3;

  private static final Duration VERB_INTERVAL = Duration.ofMillis(100);

  /// @param keyspace a keyspace that nothing else writes to; empty for the default keyspace
  /// @param clients the number of clients
  /// @param operationsPerSecond the rate limit of all clients together; 0 = no limit
  /// @param level the level of the reads; the checkers must detect any below linearizable
  public record Options(
      String keyspace, int clients, int operationsPerSecond, ReadLevel level, long seed) {}

  private final Options options;
  private final Consumer<Operation> history;
  private final KvClient retrying;
  private final List<KvClient> kvs;
  private final ClusterMap map;
  private final RandomNodeClient nodes;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> clients = new ArrayList<>();
  private final Resolver resolver = new Resolver();
  private volatile boolean running = true;

  /// Connects to the cluster. `history` receives each operation as it ends, from many threads.
  public WorkloadRunner(KvClientOptions cluster, Options options, Consumer<Operation> history) {
    this.options = options;
    this.history = history;
    this.retrying = KvClient.connect(cluster.withDeadline(TIMEOUT));
    this.map = retrying.clusterMap();
    var hasty = cluster.withDeadline(DEADLINE).withAttemptTimeout(ATTEMPT_TIMEOUT);
    this.kvs = Stream.generate(() -> KvClient.connect(hasty)).limit(MAPS).toList();
    this.nodes =
        new RandomNodeClient(cluster, addresses(map), () -> addresses(kvs.getFirst().clusterMap()));
  }

  public void start() {
    List<ClientGroup> groups = ClientGroup.of(options.clients());
    for (int process = 0; process < options.clients(); process++) {
      // The clients of one group use different maps.
      WorkloadClient client = client(process, kvs.get(process / groups.size() % MAPS));
      ClientGroup group = groups.get(process % groups.size());
      clients.add(threads.submit(() -> run(() -> group.next().step(client), Duration.ZERO)));
    }
    var increments = new AtomicLong();
    for (int i = 1; i <= VERB_CLIENTS; i++) {
      var client =
          new VerbClient(
              options.clients() + i,
              kvs.get(i % MAPS),
              nodes,
              options,
              increments,
              resolver,
              history);
      clients.add(threads.submit(() -> run(client::step, VERB_INTERVAL)));
    }
  }

  private WorkloadClient client(int process, KvClient kv) {
    return new WorkloadClient(process, kv, nodes, map, options, resolver, history);
  }

  private void run(Runnable step, Duration intervalMin) {
    long interval =
        options.operationsPerSecond() == 0
            ? 0
            : 1_000_000_000L * options.clients() / options.operationsPerSecond();
    while (running) {
      long next = System.nanoTime() + Math.max(interval, intervalMin.toNanos());
      step.run();
      for (long wait; running && (wait = next - System.nanoTime()) > 0; ) {
        LockSupport.parkNanos(wait);
      }
    }
  }

  /// Tells the clients to stop, and waits until each has finished its current workload step.
  public void stop() throws InterruptedException {
    running = false;
    for (Future<?> client : clients) {
      try {
        client.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("a client has failed", e.getCause());
      }
    }
  }

  public boolean hasWritesToResolve() {
    return resolver.hasUnknown();
  }

  /// Sends writes of unknown outcome again, after [#stop].
  public void resolve() {
    long giveUp = System.nanoTime() + RESOLVING_MAX.toNanos();
    resolver.resolve(history, () -> System.nanoTime() - giveUp < 0);
  }

  /// Scans all keys and adds the scan to the history, so that the checkers also see the final state
  /// of keys that nobody read again. It returns whether the scan succeeded.
  public boolean readEverything() {
    return client(options.clients(), retrying).scan("", false) instanceof Outcome.Ok;
  }

  @Override
  public void close() {
    running = false;
    threads.shutdownNow();
    nodes.close();
    kvs.forEach(KvClient::close);
    retrying.close();
  }
}
