package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// A cluster of one node with a heap of 1 GiB, and the steps that [BeyondMemoryTrial] takes on it.
final class SingleNode implements AutoCloseable {
  private static final String HEAP = "-Xmx1g";
  private static final int READERS = 16;
  private static final Pattern COUNT = Pattern.compile("\"count\":(\\d+)");
  private static final Pattern READ_BYTES = Pattern.compile("read_bytes: (\\d+)");

  /// What the clients saw in one round of requests, and what the node's process held at its end.
  ///
  /// @param p99Millis not a number if no request was answered
  /// @param diskBytes what the process read from the disk for each request, not from the page cache
  record Round(
      double perSecond, double p99Millis, double diskBytes, long threads, long openFiles) {}

  /// @param clients the requests that were served meanwhile
  record Backup(Duration took, Round clients, Duration longestPause) {}

  /// The beginning of a round.
  private record Mark(long nanos, long diskBytes) {}

  private final String label;
  private final Dataset data;
  private final LargeClusters clusters;
  private final Duration giveUp;
  private final RingholdCluster cluster;
  private final GoCallers callers;
  private final Path backups;
  private final Path backupKey;
  private long failed;

  SingleNode(String label, Dataset data, LargeClusters clusters, Duration giveUp)
      throws IOException, InterruptedException {
    this.label = label;
    this.data = data;
    this.clusters = clusters;
    this.giveUp = giveUp;
    cluster = clusters.startEmpty(label, data, HEAP);
    callers = clusters.callers(cluster, data, 1);
    backups = cluster.directory().resolve("backups");
    backupKey = Files.writeString(cluster.directory().resolve("backup.key"), "k".repeat(32));
  }

  Dataset data() {
    return data;
  }

  /// Returns how many requests have failed or missed their key, apart from those cut off by a kill.
  long failed() {
    return failed;
  }

  TableWrites load() throws IOException, InterruptedException {
    return write("load", data.records(), writers -> writers.startFill(LargeClusters.WRITERS));
  }

  TableWrites overwriteATenth() throws IOException, InterruptedException {
    return write(
        "overwrite", data.records() / 10, writers -> writers.startPuts(LargeClusters.WRITERS));
  }

  /// Deletes half of the records one by one. Their keys are scattered among those that stay.
  TableWrites deleteHalf() throws IOException, InterruptedException {
    return write(
        "delete",
        data.records() - kept().records(),
        writers -> writers.startDeletes(LargeClusters.WRITERS));
  }

  /// Returns the records that [#deleteHalf] does not delete.
  Dataset kept() {
    return data.first(data.records() / 2);
  }

  private TableWrites write(String step, int requests, Consumer<GoCallers> start)
      throws IOException, InterruptedException {
    try (var writers = clusters.callers(cluster, data, 1)) {
      start.accept(writers);
      var writes =
          TableWrites.measure(
              label + " " + step, cluster, writers, data.first(requests), giveUp, clusters.logs());
      failed += writers.progress().failed();
      return writes;
    }
  }

  /// Empties the page cache of the node's files, and then gets random records for the given time.
  Round readCold(Duration time) throws IOException, InterruptedException, ExecutionException {
    ClusterFiles.evictFromPageCache(cluster.directory(), 0);
    RunningLoad load = callers.startLoad(new Cell(Workload.GET, READERS, 1));
    Mark began = mark();
    load.measure();
    Thread.sleep(time);
    return end(load, began);
  }

  private Round end(RunningLoad load, Mark began)
      throws IOException, InterruptedException, ExecutionException {
    load.stop();
    Mark ended = mark();
    long threads = entriesOfProcess("task");
    long openFiles = entriesOfProcess("fd");
    Tally tally = load.tally();
    failed += tally.allErrors;
    long count = tally.nanos.getTotalCount();
    return new Round(
        count * 1e9 / (ended.nanos() - began.nanos()),
        count == 0 ? Double.NaN : tally.nanos.getValueAtPercentile(99) / 1e6,
        (double) (ended.diskBytes() - began.diskBytes()) / count,
        threads,
        openFiles);
  }

  private Mark mark() throws IOException {
    return new Mark(System.nanoTime(), number(READ_BYTES, Files.readString(ofProcess("io"))));
  }

  private long entriesOfProcess(String directory) throws IOException {
    try (var entries = Files.list(ofProcess(directory))) {
      return entries.count();
    }
  }

  private Path ofProcess(String file) {
    return Path.of("/proc", Long.toString(cluster.pid(0)), file);
  }

  private static long number(Pattern pattern, String text) throws IOException {
    var found = pattern.matcher(text);
    if (!found.find()) {
      throw new IOException("expected %s in: %s".formatted(pattern, text));
    }
    return Long.parseLong(found.group(1));
  }

  long liveHeapMib() throws IOException, InterruptedException {
    return cluster.heapMibAfterGc(0);
  }

  /// Kills the node after it has taken puts for the given time, and empties the page cache of its
  /// files. Returns how long it then takes to start the node and to get a record from it.
  Duration killAndStart(Duration writing) throws IOException, InterruptedException {
    // New callers connect at once, whereas the old ones would wait before they try again.
    try (var writers = clusters.callers(cluster, data, 1)) {
      writers.startPuts(LargeClusters.WRITERS);
      Thread.sleep(writing);
      GoCallers.Progress puts = writers.progress();
      if (puts.succeeded() == 0) {
        throw new IOException("the %s node acknowledged no put before its kill".formatted(label));
      }
      failed += puts.failed();
      cluster.kill(0);
    }
    ProcessHandle.of(cluster.pid(0)).ifPresent(process -> process.onExit().join());
    ClusterFiles.evictFromPageCache(cluster.directory(), 0);
    long began = System.nanoTime();
    cluster.restart(0);
    // The Go load scatters keys by a multiplication, so only record 0 has its usual key.
    cluster.requireKey(0, new String(new Records(1).key(0), US_ASCII));
    return Duration.ofNanos(System.nanoTime() - began);
  }

  /// Backs the node up at full speed, while callers put and get the records that are [#kept].
  Backup backUpWhileServing() throws IOException, InterruptedException, ExecutionException {
    try (var clients = clusters.callers(cluster, kept(), 1)) {
      RunningLoad load = clients.startLoad(new Cell(Workload.MIX, READERS, 1));
      Mark began = mark();
      load.measure();
      var _ =
          cluster.administer(
              "backup", "create", backups.toString(), "--rate=0", "--key-file=" + backupKey);
      var took = Duration.ofNanos(System.nanoTime() - began.nanos());
      Duration longestPause = clients.progress().longestPause();
      return new Backup(took, end(load, began), longestPause);
    }
  }

  long countKeys() throws IOException, InterruptedException {
    return number(COUNT, cluster.administer("count"));
  }

  /// Throws unless the backup passes `kv backup verify`. It first stops the node and deletes its
  /// data, to make room for the copy that the command makes.
  void wipeAndVerifyBackup() throws IOException, InterruptedException {
    ClusterFiles.keepLogs(cluster.directory(), clusters.logs());
    cluster.stop(0);
    cluster.wipe(0);
    var _ =
        cluster.kv(
            List.of("backup", "verify", backups.toString(), "--key-file=" + backupKey),
            "--scratch",
            cluster.directory().toString());
  }

  @Override
  public void close() throws IOException {
    callers.close();
    try {
      clusters.remove(cluster);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
