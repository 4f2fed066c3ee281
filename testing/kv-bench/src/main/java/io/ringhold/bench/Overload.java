package io.ringhold.bench;

import io.ringhold.client.KvClientOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/// Benchmarks overload: finds how many clients saturate a cluster with puts, runs four times as
/// many, and records goodput, refusals, elections and heap use.
///
/// @param best the highest rate of puts a second, in the same unit as `goodput`
/// @param overloaded the number of `OVERLOADED` responses, which the client retries
/// @param failed requests that the client gave up
/// @param leaderChanges new Raft terms, so an election without a winner counts, too
record Overload(
    String store,
    long best,
    int saturating,
    long goodput,
    long overloaded,
    long failed,
    long leaderChanges,
    List<Long> heapMibBefore,
    List<Long> heapMibAfter)
    implements Finding {
  private static final int TIMES = 4;
  private static final int CLIENTS_MIN = 16;
  private static final int CLIENTS_MAX = 4096;
  private static final Duration WARM_UP = Duration.ofSeconds(1);
  private static final Duration STEP = Duration.ofSeconds(2);
  private static final Duration OVERLOAD = Duration.ofSeconds(30);
  private static final String REFUSALS = "ringhold_operation_seconds_count{outcome=\"OVERLOADED\"";

  static Overload of(RingholdCluster cluster, Records records)
      throws IOException, InterruptedException, ExecutionException {
    cluster.awaitWhole();
    // With its default limit the client would keep the excess to itself.
    KvClientOptions options = cluster.options().withMaxOutstanding(TIMES * CLIENTS_MAX);
    String name = cluster.subject().name();
    try (var subject = new Subject(name, new RingholdStore(options), List.of())) {
      SortedMap<Integer, Long> throughputs = new TreeMap<>();
      for (int clients = CLIENTS_MIN; clients <= CLIENTS_MAX; clients *= 2) {
        throughputs.put(clients, throughput(subject, records, clients));
      }
      int saturating = saturating(throughputs);
      List<Long> heapBefore = cluster.heapMibAfterGc();
      List<HttpPage> before = cluster.metrics();
      Figures figures =
          new Load(subject, new Cell(Workload.PUT, TIMES * saturating, Cell.JAVA), records)
              .run(Duration.ZERO, OVERLOAD);
      List<HttpPage> after = cluster.metrics();
      List<Long> heapAfter = cluster.heapMibAfterGc();
      // The JVMs are warmer now, and a best that is too low would flatter the share.
      throughputs.merge(saturating, throughput(subject, records, saturating), Math::max);
      return new Overload(
          name,
          Collections.max(throughputs.values()),
          saturating,
          Math.round(figures.operationsPerSecond()),
          refusals(after) - refusals(before),
          figures.errors(),
          terms(after) - terms(before),
          heapBefore,
          heapAfter);
    }
  }

  private static long throughput(Subject subject, Records records, int clients)
      throws InterruptedException, ExecutionException {
    Figures figures =
        new Load(subject, new Cell(Workload.PUT, clients, Cell.JAVA), records).run(WARM_UP, STEP);
    return Math.round(figures.operationsPerSecond());
  }

  /// Returns the lowest client count (the map's key) that reaches 90 % of the best throughput.
  static int saturating(SortedMap<Integer, Long> throughputs) {
    long best = Collections.max(throughputs.values());
    return throughputs.entrySet().stream()
        .filter(step -> step.getValue() * 10 >= best * 9)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow();
  }

  private static long refusals(List<HttpPage> nodes) {
    return nodes.stream().mapToLong(node -> node.sum(REFUSALS)).sum();
  }

  private static long terms(List<HttpPage> nodes) {
    return nodes.stream().mapToLong(node -> node.sum("ringhold_raft_term{")).max().orElseThrow();
  }

  @Override
  public String line() {
    return """
    overload  %-9s best %d puts/s, saturated by %d clients; %d clients get %d puts/s, %d %% of the best
              %d answers OVERLOADED, %d requests failed, %d leader changes
              heap of each node after GC: %s MiB at the start, %s MiB at the end\
    """
        .formatted(
            store,
            best,
            saturating,
            TIMES * saturating,
            goodput,
            100 * goodput / Math.max(1, best),
            overloaded,
            failed,
            leaderChanges,
            heapMibBefore,
            heapMibAfter);
  }

  @Override
  public String json() {
    return """
    {"store":"%s","workload":"overload","best_operations_per_second":%d,"saturating":%d,\
    "operations_per_second":%d,"overloaded":%d,"errors":%d,"leader_changes":%d,\
    "heap_mib_before":%s,"heap_mib_after":%s}\
    """
        .formatted(
            store,
            best,
            saturating,
            goodput,
            overloaded,
            failed,
            leaderChanges,
            heapMibBefore,
            heapMibAfter);
  }
}
