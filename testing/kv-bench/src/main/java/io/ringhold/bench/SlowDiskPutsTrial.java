package io.ringhold.bench;

import io.ringhold.bench.DiskModel.Volume;
import io.ringhold.bench.WriteGates.PutsRound;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Measures `slow-disk-puts` for one or more checkouts in alternating rounds. A node is suspended
/// between its rounds, because it would otherwise catch up on its compactions in that time.
final class SlowDiskPutsTrial {
  private static final int ROUNDS = 10;
  private static final int SECONDS_IN_ALL = 120;
  private static final Volume VOLUME =
      new Volume(DiskBench.BYTES_PER_SECOND, Duration.ofMillis(1), 512 << 20);

  private record Contender(
      LargeClusters checkout, RingholdCluster cluster, GoCallers writers, List<PutsRound> rounds) {}

  private final LargeOptions options;
  private final DiskModel disk;
  private final Dataset data;

  SlowDiskPutsTrial(LargeOptions options, DiskModel disk, Dataset data) {
    this.options = options;
    this.disk = disk;
    this.data = data;
  }

  /// Measures puts on each checkout's node in turns. Returns one list of rounds for each checkout.
  List<List<PutsRound>> run(List<LargeClusters> checkouts)
      throws IOException, InterruptedException {
    Duration measured = options.duration(SECONDS_IN_ALL).dividedBy(ROUNDS);
    var contenders = new ArrayList<Contender>();
    try {
      for (LargeClusters checkout : checkouts) {
        disk.set(Volume.UNMODELLED);
        RingholdCluster cluster = checkout.startLoaded("slow-disk-puts", data, disk.variables());
        contenders.add(
            new Contender(
                checkout, cluster, checkout.callers(cluster, data, 1), new ArrayList<>()));
        disk.set(VOLUME);
        // This first round only warms the node up, and does not count.
        var _ = round(contenders.getLast(), options.baseline(), options.baseline());
      }
      for (int round = 0; round < ROUNDS; round++) {
        for (Contender contender : round % 2 == 0 ? contenders : contenders.reversed()) {
          contender.rounds().add(round(contender, measured.dividedBy(4), measured));
        }
      }
      return contenders.stream().map(Contender::rounds).toList();
    } finally {
      disk.set(Volume.UNMODELLED);
      for (Contender contender : contenders) {
        contender.writers().close();
        contender.cluster().resume();
        contender.checkout().remove(contender.cluster());
      }
    }
  }

  private PutsRound round(Contender contender, Duration warmUp, Duration measured)
      throws IOException, InterruptedException {
    RingholdCluster cluster = contender.cluster();
    GoCallers writers = contender.writers();
    String label = contender.checkout().store() + " slow-disk-puts";
    cluster.resume();
    cluster.awaitWhole();
    writers.startPuts(LargeClusters.WRITERS);
    Thread.sleep(warmUp);
    long tablesBefore = TableWrites.written(cluster);
    DiskModel.Counters diskBefore = disk.counters();
    ClusterMonitor.Writes first;
    ClusterMonitor.Writes last;
    try (var monitor = new ClusterMonitor(label, cluster, writers, contender.checkout().logs())) {
      first = monitor.writes();
      monitor.sleep(measured);
      last = monitor.writes();
    }
    DiskModel.Counters used = disk.counters().since(diskBefore);
    long tableBytes = TableWrites.written(cluster) - tablesBefore;
    long failed = writers.stop().getFirst().allErrors;
    cluster.suspend();
    double seconds = (last.atNanos() - first.atNanos()) / 1e9;
    return new PutsRound(
        last.rateSince(first),
        tableBytes / seconds,
        used.writtenBytes() / seconds,
        used.readBytes() / seconds,
        last.longestPause(),
        failed);
  }
}
