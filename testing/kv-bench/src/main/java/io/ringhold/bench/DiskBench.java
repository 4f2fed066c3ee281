package io.ringhold.bench;

import io.ringhold.bench.DiskModel.Volume;
import io.ringhold.bench.DiskResult.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/// Carries out a [DiskScenario]. It reads only metrics that older servers have too.
record DiskBench(LargeOptions options, DiskModel disk) {
  static final long BYTES_PER_SECOND = 125_000_000;

  private static final int COLD_MEGABYTES = 680;
  private static final int COLD_SECONDS = 4;
  private static final int RECORDS_PER_COUNTER = 4;
  private static final int WRITTEN_MEGABYTES = 6_144;
  private static final int SMALL_RECORD_BYTES = 100;

  /// Runs the scenario on the servers of each Git checkout, and returns the results in that order.
  ///
  /// @param checkouts the baseline checkout, if there is one, and then the checkout under test
  List<DiskResult> run(DiskScenario scenario, List<LargeClusters> checkouts)
      throws IOException, InterruptedException, ExecutionException {
    List<List<WriteGates.PutsRound>> puts =
        scenario == DiskScenario.SLOW_DISK_PUTS
            ? new SlowDiskPutsTrial(options, disk, onOneNode(LargeOptions.VALUE_BYTES))
                .run(checkouts)
            : List.of();
    var results = new ArrayList<DiskResult>();
    for (LargeClusters clusters : checkouts) {
      int before = results.size();
      List<Row> rows =
          switch (scenario) {
            case COLD_READS -> coldReads(clusters);
            case WRITE_AMPLIFICATION -> writeAmplification(clusters);
            case WRITE_AMPLIFICATION_SMALL ->
                WriteGates.ofSmallRecords(
                    clusters.load(onOneNode(SMALL_RECORD_BYTES - Records.KEY_BYTES)),
                    results.stream().findFirst());
            case SLOW_DISK_PUTS ->
                WriteGates.ofSustainedPuts(
                    puts.get(before), puts.stream().limit(before).findFirst());
            case BEYOND_MEMORY -> new BeyondMemoryTrial(options, clusters).run();
          };
      results.add(new DiskResult(clusters.store(), scenario, rows));
    }
    return results;
  }

  /// Returns a one-node data set. All replicas write the same tables, so more would only cost more.
  private Dataset onOneNode(int valueBytes) {
    return new Dataset(1, options.records(WRITTEN_MEGABYTES), valueBytes, 0);
  }

  private List<Row> coldReads(LargeClusters clusters)
      throws IOException, InterruptedException, ExecutionException {
    var data =
        new Dataset(
            RingholdCluster.NODES,
            options.records(COLD_MEGABYTES),
            LargeOptions.VALUE_BYTES,
            RECORDS_PER_COUNTER);
    RingholdCluster cluster = clusters.startLoaded("cold-reads", data, disk.variables());
    try (var cold = clusters.callers(cluster, data, ColdReadsTrial.CLIENTS);
        var cached = clusters.callers(cluster, data.first(1), 1)) {
      System.err.println("bench: " + clusters.store() + " cold-reads: warming up and measuring");
      return new ColdReadsTrial(cluster, disk, cold, cached, options.duration(COLD_SECONDS))
          .run(data, options.baseline().multipliedBy(2));
    } finally {
      disk.set(Volume.UNMODELLED);
      clusters.remove(cluster);
    }
  }

  private List<Row> writeAmplification(LargeClusters clusters)
      throws IOException, InterruptedException {
    Dataset data = onOneNode(LargeOptions.VALUE_BYTES);
    TableWrites load = clusters.load(data);
    System.err.printf(
        "bench: %s load: wrote %s times the records%n",
        clusters.store(), DiskResult.number(load.amplification()));
    RingholdCluster cluster = clusters.startLoaded("overwrite", data, Map.of());
    try (var writers = clusters.callers(cluster, data, 1)) {
      writers.startPuts(LargeClusters.WRITERS);
      TableWrites overwrite =
          TableWrites.measure(
              clusters.store() + " overwrite",
              cluster,
              writers,
              data,
              options.giveUp(),
              clusters.logs());
      return WriteGates.ofLargeRecords(load, overwrite, data.bytes());
    } finally {
      clusters.remove(cluster);
    }
  }
}
