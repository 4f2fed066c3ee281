package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// What puts have cost the tables of a node, from the start of its process until it has settled.
/// Deletes count as puts of the records that they delete.
///
/// @param recordBytes the keys and values of the acknowledged puts
/// @param writtenBytes the files that flushes and compactions wrote
/// @param largestBytes the largest size of the storage engine's files
/// @param settledBytes their size at the end
/// @param took the time until the last put
/// @param longestPause the longest time until then in which no put was acknowledged
record TableWrites(
    long recordBytes,
    long writtenBytes,
    long largestBytes,
    long settledBytes,
    Duration took,
    Duration longestPause) {
  private static final Duration POLL = Duration.ofMillis(200);

  /// Compactions count as finished once the files' total size is unchanged for this many polls.
  private static final int SETTLED_POLLS = 25;

  /// The lowest expected put rate, from which the timeout follows.
  private static final int PUTS_PER_SECOND_MIN = 1_000;

  /// Measures the first node's SSTable writes. It waits until the running `writers` have made as
  /// many puts as `data` has records, stops them, flushes, and waits for the compactions to end. It
  /// throws if that takes longer than `giveUp` plus 1 ms for each record.
  static TableWrites measure(
      String label,
      RingholdCluster cluster,
      GoCallers writers,
      Dataset data,
      Duration giveUp,
      Path logs)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    long deadline = began + giveUp.plusSeconds(data.records() / PUTS_PER_SECOND_MIN).toNanos();
    long size = 0;
    long largest = 0;
    var longestPause = Duration.ZERO;
    try (var monitor = new ClusterMonitor(label, cluster, writers, logs)) {
      while (monitor.succeededInAll() < data.records()) {
        longestPause = monitor.writes().longestPause();
        largest = Math.max(largest, nextSize(cluster, monitor, deadline));
      }
    }
    var _ = writers.stop();
    var took = Duration.ofNanos(System.nanoTime() - began);
    // What stays in a large memtable would otherwise make the figures look better.
    for (int node = 0; node < cluster.size(); node++) {
      cluster.admin().flush(ClusterFiles.nodeName(node));
    }
    try (var monitor = new ClusterMonitor(label + ", settling", cluster, writers, logs)) {
      for (int unchanged = 0; unchanged < SETTLED_POLLS; ) {
        long next = nextSize(cluster, monitor, deadline);
        unchanged = next == size ? unchanged + 1 : 0;
        size = next;
        largest = Math.max(largest, size);
      }
      monitor.await("a whole cluster", giveUp, cluster::isWholeAndSettled);
      return new TableWrites(
          monitor.succeededInAll() * data.recordBytes(),
          written(cluster),
          largest,
          size,
          took,
          longestPause);
    }
  }

  private static long nextSize(RingholdCluster cluster, ClusterMonitor monitor, long deadline)
      throws IOException, InterruptedException {
    if (System.nanoTime() - deadline > 0) {
      throw new IOException(
          "the puts or their compactions did not end in time. --give-up allows more");
    }
    monitor.sleep(POLL);
    return ClusterFiles.tableBytes(cluster.directory(), 0);
  }

  /// Returns the bytes that flushes and compactions have written in the first node's process.
  static long written(RingholdCluster cluster) throws IOException {
    return cluster.metrics(0).sum("ringhold_storage_written_bytes_total");
  }

  double amplification() {
    return (double) writtenBytes / recordBytes;
  }
}
