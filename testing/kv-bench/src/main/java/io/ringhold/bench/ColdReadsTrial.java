package io.ringhold.bench;

import io.ringhold.bench.DiskModel.Volume;
import io.ringhold.bench.DiskResult.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

/// Carries out the scenario `cold-reads` on a loaded cluster whose servers have the disk model.
///
/// The JVMs still get faster meanwhile. So the denominator of a ratio is measured after its
/// numerator, and that drift counts against the gate.
final class ColdReadsTrial {
  static final int CLIENTS = 64;

  private static final long PAGE_CACHE_BYTES = 32 << 20;
  private static final Volume SLOW =
      new Volume(DiskBench.BYTES_PER_SECOND, Duration.ofMillis(4), PAGE_CACHE_BYTES);
  private static final Volume USUAL =
      new Volume(DiskBench.BYTES_PER_SECOND, Duration.ofMillis(1), PAGE_CACHE_BYTES);
  private static final int CALLERS = 16;

  /// Each ratio that has a gate is the median of this many rounds, because background work such as
  /// the scrub can slow one round by a third.
  private static final int ROUNDS = 11;

  private static final Cell ONE_GET = new Cell(Workload.GET, 1, 1);

  /// @param diskReads the reads of all nodes' disks for one operation
  private record Rate(double perSecond, double p99Millis, double diskReads) {
    private String details() {
      return "a second, p99 %s ms".formatted(DiskResult.number(p99Millis))
          + (diskReads > 0 ? ", %s disk reads each".formatted(DiskResult.number(diskReads)) : "");
    }

    Row over(Rate base, String name, String baseName) {
      return row(name, perSecond / base.perSecond, baseName);
    }

    Row row(String name, double ratio, String baseName) {
      return Row.of(
          name,
          ratio,
          "times %s: %s %s".formatted(baseName, DiskResult.number(perSecond), details()));
    }

    Row row(String name) {
      return Row.of(name, perSecond, details());
    }
  }

  private final RingholdCluster cluster;
  private final DiskModel disk;
  private final GoCallers cold;
  private final GoCallers cached;
  private final Duration measured;
  private final List<Row> rows = new ArrayList<>();
  private long failed;

  /// @param cold a load generator for all records, with [#CLIENTS] clients
  /// @param cached a load generator for a single record, which therefore stays cached
  /// @param measured how long a throughput is measured. Within a round, it gets half that time
  ColdReadsTrial(
      RingholdCluster cluster,
      DiskModel disk,
      GoCallers cold,
      GoCallers cached,
      Duration measured) {
    this.cluster = cluster;
    this.disk = disk;
    this.cold = cold;
    this.cached = cached;
    this.measured = measured;
  }

  List<Row> run(Dataset data, Duration warmUp)
      throws IOException, InterruptedException, ExecutionException {
    var _ = rate(cold, new Cell(Workload.INCREMENT, CALLERS, CALLERS), warmUp.dividedBy(4));
    var _ = rate(cold, new Cell(Workload.GET, CALLERS, 1), warmUp.dividedBy(4));
    var _ = rate(cold, new Cell(Workload.GET, CALLERS, CALLERS), warmUp.dividedBy(4));
    cluster.awaitBalance();
    long termsBefore = terms();
    disk.set(SLOW);
    Rate lone = gainOfCallers(Workload.GET, 10);
    rows.add(Row.of("disk-reads", lone.diskReads(), "for each get of 1 caller").targetAtMost(1));
    cachedKey();
    var _ = gainOfCallers(Workload.INCREMENT, 5);
    shareOfPageCache(1);
    shareOfPageCache(CLIENTS);
    long blockCache =
        cluster.metrics().stream()
            .mapToLong(page -> page.sum("ringhold_storage_cache_bytes"))
            .max()
            .orElseThrow();
    rows.add(
        Row.of(
                "data",
                (double) data.bytes() / (blockCache + PAGE_CACHE_BYTES),
                "times the block cache and the page cache of a node")
            .targetAtLeast(10));
    rows.add(Row.of("leader-changes", (double) (terms() - termsBefore), "terms began").atMost(0));
    rows.add(Row.of("failed", (double) failed, "requests").atMost(0));
    return rows;
  }

  /// Adds report rows for the throughput of 16 callers relative to that of a single caller, which
  /// must be at least `gainMin`. Returns the single caller's rate in its median round.
  private Rate gainOfCallers(Workload workload, double gainMin)
      throws InterruptedException, ExecutionException {
    List<Rate> shared = new ArrayList<>();
    List<Rate> apart = new ArrayList<>();
    List<Rate> lone = new ArrayList<>();
    Duration time = measured.dividedBy(2);
    for (int round = 0; round < ROUNDS; round++) {
      shared.add(rate(cold, new Cell(workload, CALLERS, 1), time));
      apart.add(rate(cold, new Cell(workload, CALLERS, CALLERS), time));
      lone.add(rate(cold, new Cell(workload, 1, 1), time));
    }
    rows.add(median(lone).row(workload + "-1-caller"));
    rows.add(ratio(workload + "-16-callers", shared, lone, "1 caller").atLeast(gainMin));
    rows.add(ratio(workload + "-16-clients", apart, lone, "1 caller").atLeast(gainMin));
    return median(lone);
  }

  private static Row ratio(String name, List<Rate> rounds, List<Rate> base, String baseName) {
    double ratio = PairedRounds.medianRatio(rounds, base, Rate::perSecond);
    return median(rounds).row(name, ratio, baseName);
  }

  private static Rate median(List<Rate> rounds) {
    return PairedRounds.medianRound(rounds, Rate::perSecond);
  }

  private void cachedKey() throws InterruptedException, ExecutionException {
    List<Rate> besideShared = new ArrayList<>();
    List<Rate> besideApart = new ArrayList<>();
    List<Rate> alone = new ArrayList<>();
    Duration time = measured.dividedBy(2);
    for (int round = 0; round < ROUNDS; round++) {
      besideShared.add(cachedBeside(CALLERS, 1, time));
      besideApart.add(cachedBeside(CALLERS, CALLERS, time));
      alone.add(rate(cached, ONE_GET, time));
    }
    disk.set(USUAL);
    Rate besideMany = cachedBeside(CLIENTS, CLIENTS, measured);
    disk.set(SLOW);
    rows.add(median(alone).row("cached-alone"));
    rows.add(ratio("cached-beside-16-callers", besideShared, alone, "alone").atLeast(0.25));
    rows.add(ratio("cached-beside-16-clients", besideApart, alone, "alone").atLeast(0.25));
    rows.add(besideMany.over(median(alone), "cached-beside-64-clients-1ms", "alone"));
  }

  private Rate cachedBeside(int callers, int clients, Duration time)
      throws InterruptedException, ExecutionException {
    RunningLoad others = cold.startLoad(new Cell(Workload.GET, callers, clients));
    Rate rate = rate(cached, ONE_GET, time);
    others.stop();
    failed += others.tally().allErrors;
    // The reads of the disk were those of the other callers.
    return new Rate(rate.perSecond(), rate.p99Millis(), 0);
  }

  private void shareOfPageCache(int clients) throws InterruptedException, ExecutionException {
    var cell = new Cell(Workload.GET, CLIENTS, clients);
    String name = clients == 1 ? "get-64-callers" : "get-64-clients";
    disk.set(USUAL);
    Rate modelled = rate(cold, cell, measured);
    disk.set(Volume.UNMODELLED);
    Rate unmodelled = rate(cold, cell, measured);
    rows.add(unmodelled.row(name + "-page-cache"));
    rows.add(modelled.over(unmodelled, name + "-1ms", "the page cache").targetAtLeast(0.7));
  }

  private Rate rate(GoCallers callers, Cell cell, Duration time)
      throws InterruptedException, ExecutionException {
    RunningLoad load = callers.startLoad(cell);
    Thread.sleep(time.dividedBy(4));
    DiskModel.Counters before = disk.counters();
    long began = System.nanoTime();
    load.measure();
    Thread.sleep(time);
    load.stop();
    long nanos = System.nanoTime() - began;
    long reads = disk.counters().since(before).reads();
    Tally tally = load.tally();
    failed += tally.allErrors;
    long count = tally.nanos.getTotalCount();
    return new Rate(
        count * 1e9 / nanos, tally.nanos.getValueAtPercentile(99) / 1e6, (double) reads / count);
  }

  private long terms() throws IOException {
    return cluster.metrics().stream()
        .mapToLong(page -> page.sum("ringhold_raft_term"))
        .max()
        .orElseThrow();
  }
}
