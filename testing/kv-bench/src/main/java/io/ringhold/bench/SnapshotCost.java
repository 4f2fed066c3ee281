package io.ringhold.bench;

import io.ringhold.client.KvClient;
import io.ringhold.client.ScanRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Measures what the snapshots of counts cost the writers. Four callers count 100 of the keys that
/// 64 others overwrite, in alternating rounds with and without snapshots.
record SnapshotCost(String store, List<Round> with, List<Round> without) implements Finding {
  private static final Cell PUTS = new Cell(Workload.PUT, 64, Cell.JAVA);
  private static final int COUNTERS = 4;
  private static final int COUNTED_KEYS = 100;

  record Round(Figures puts, double countsPerSecond) {}

  static SnapshotCost of(RingholdCluster cluster, BenchOptions options)
      throws InterruptedException, ExecutionException {
    Records records = options.records();
    var range = ScanRange.between(records.key(0), records.key(COUNTED_KEYS));
    var puts = new Load(cluster.subject(), PUTS, records);
    List<Round> with = new ArrayList<>();
    List<Round> without = new ArrayList<>();
    try (var client = KvClient.connect(cluster.options())) {
      LongSupplier inSnapshot = () -> client.count("", range);
      LongSupplier declined = () -> client.countWithoutSnapshot("", range, _ -> {});
      for (LongSupplier count : List.of(inSnapshot, declined)) {
        var _ = round(puts, count, Duration.ZERO, options.shortPrime());
      }
      for (int round = 0; round < options.rounds; round++) {
        with.add(round(puts, inSnapshot, options.warmUp(), options.measured()));
        without.add(round(puts, declined, options.warmUp(), options.measured()));
      }
    }
    return new SnapshotCost(cluster.subject().name(), with, without);
  }

  private static Round round(Load puts, LongSupplier count, Duration warmUp, Duration measured)
      throws InterruptedException, ExecutionException {
    var isOver = new AtomicBoolean();
    var counts = new LongAdder();
    Runnable counter =
        () -> {
          while (!isOver.get()) {
            if (count.getAsLong() != COUNTED_KEYS) {
              throw new IllegalStateException("a count was not " + COUNTED_KEYS);
            }
            counts.increment();
          }
        };
    long began = System.nanoTime();
    List<Future<?>> counters;
    Figures figures;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      counters = Stream.<Future<?>>generate(() -> threads.submit(counter)).limit(COUNTERS).toList();
      try {
        figures = puts.run(warmUp, measured);
      } finally {
        isOver.set(true);
      }
    }
    for (Future<?> ended : counters) {
      ended.get();
    }
    return new Round(figures, counts.sum() * 1e9 / (System.nanoTime() - began));
  }

  private double share() {
    return PairedRounds.medianRatio(with, without, round -> round.puts().operationsPerSecond());
  }

  private long errors() {
    return Stream.concat(with.stream(), without.stream())
        .mapToLong(one -> one.puts().errors())
        .sum();
  }

  private String filled(String format) {
    List<Object> values = new ArrayList<>(List.of(store, share(), errors()));
    ToDoubleFunction<Round> rate = round -> round.puts().operationsPerSecond();
    for (List<Round> rounds : List.of(with, without)) {
      Round median = PairedRounds.medianRound(rounds, rate);
      values.addAll(
          List.of(
              rate.applyAsDouble(median),
              median.puts().p99Micros() / 1e3,
              median.countsPerSecond()));
    }
    return String.format(Locale.ROOT, format, values.toArray());
  }

  @Override
  public String line() {
    return filled(
        """
        snapshots %-9s beside counts, puts keep %.2f of their rate; %d failed
                  with snapshots %.0f puts/s, p99 %.1f ms, %.0f counts/s
                  without them   %.0f puts/s, p99 %.1f ms, %.0f counts/s\
        """);
  }

  @Override
  public String json() {
    return filled(
        """
        {"store":"%s","workload":"snapshots","share":%.3f,"errors":%d,\
        "with":{"puts_per_second":%.0f,"p99_ms":%.1f,"counts_per_second":%.0f},\
        "without":{"puts_per_second":%.0f,"p99_ms":%.1f,"counts_per_second":%.0f}}\
        """);
  }
}
