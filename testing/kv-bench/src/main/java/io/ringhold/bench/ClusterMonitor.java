package io.ringhold.bench;

import io.ringhold.client.Answer;
import io.ringhold.client.ClusterHealth;
import io.ringhold.client.ClusterState;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Watches a cluster and its writers from its creation until it is closed. It collects the figures
/// of a [LargeResult], notices a node that exits, and prints a line of progress every 10 s.
final class ClusterMonitor implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

  /// Metrics are scraped only on every third poll, as a scrape is the costliest probe for a node.
  private static final int INTERVALS_PER_SCRAPE = 3;

  private static final String RECEIVED = "ringhold_transfer_received_bytes";
  private static final String SENT = "ringhold_transfer_sent_bytes";

  /// The requests of the writers since the monitor began, and the time at which they were counted.
  record Writes(long atNanos, long succeeded, long failed, Duration longestPause) {
    double rateSince(Writes earlier) {
      return (succeeded - earlier.succeeded) * 1e9 / Math.max(1, atNanos - earlier.atNanos);
    }
  }

  private final String label;
  private final RingholdCluster cluster;
  private final GoCallers writers;
  private final Path logs;
  private final GoCallers.Progress writesBefore;
  private final long beganNanos = System.nanoTime();
  private final ProcessCounters received = new ProcessCounters(RECEIVED);
  private final ProcessCounters sent = new ProcessCounters(SENT);
  private final long receivedBefore;
  private final long sentBefore;
  private final Set<Integer> running = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;
  private volatile OptionalInt comparedDisk = OptionalInt.empty();
  private volatile @Nullable String failure;
  private Duration longestPause = Duration.ZERO;
  private double diskRatio;
  private long heapMib;

  /// Starts monitoring. All nodes must be running.
  ///
  /// @param label begins each line of progress
  /// @param logs the directory that keeps the servers' logs
  ClusterMonitor(String label, RingholdCluster cluster, GoCallers writers, Path logs)
      throws IOException {
    this.label = label;
    this.cluster = cluster;
    this.writers = writers;
    this.logs = logs;
    for (int node = 0; node < cluster.size(); node++) {
      HttpPage metrics = cluster.metrics(node);
      if (!metrics.text().contains(RECEIVED) || !metrics.text().contains(SENT)) {
        throw new IOException(
            "node-%d has no %s or %s, so its copies cannot be measured"
                .formatted(node, RECEIVED, SENT));
      }
      record(node, metrics);
      running.add(node);
    }
    receivedBefore = received.total();
    sentBefore = sent.total();
    writesBefore = writers.progress();
    thread = Thread.ofPlatform().name("bench-monitor").daemon().start(this::watch);
  }

  /// Call this before stopping a node. It saves the node's metrics, and makes its exit no failure.
  void expectStop(int node) {
    scrape(node);
    running.remove(node);
  }

  void expectRunning(int node) {
    running.add(node);
  }

  /// Begins to track the highest ratio of this node's data size to the mean of the other nodes'.
  void compareDisk(int node) {
    comparedDisk = OptionalInt.of(node);
  }

  /// Forces a garbage collection on each running node, and records the largest heap in use.
  void measureHeaps() throws IOException, InterruptedException {
    for (int node : running) {
      recordHeap(cluster.heapMibAfterGc(node));
    }
  }

  synchronized Writes writes() {
    GoCallers.Progress now = writers.progress();
    longestPause = Collections.max(List.of(longestPause, now.longestPause()));
    return new Writes(
        System.nanoTime(),
        now.succeeded() - writesBefore.succeeded(),
        now.failed() - writesBefore.failed(),
        longestPause);
  }

  /// Counts the writers' successful requests, including those from before the monitor began.
  long succeededInAll() {
    return writesBefore.succeeded() + writes().succeeded();
  }

  /// Scrapes all nodes. It returns the SSTable bytes that they have copied to and from each other
  /// since the monitor began, the peak heap use, and the peak disk ratio of [#compareDisk].
  LargeResult.Nodes nodes() {
    scrapeAll();
    synchronized (this) {
      return new LargeResult.Nodes(
          received.total() - receivedBefore, sent.total() - sentBefore, diskRatio, heapMib);
    }
  }

  /// Sleeps, but checks each second for a [#failure], such as a node's exit, and throws it.
  void sleep(Duration duration) throws IOException, InterruptedException {
    long end = System.nanoTime() + duration.toNanos();
    for (long left = duration.toNanos(); left > 0; left = end - System.nanoTime()) {
      Thread.sleep(Duration.ofNanos(Math.min(left, INTERVAL.toNanos())));
      String reason = failure;
      if (reason != null) {
        throw new IOException(reason);
      }
    }
  }

  /// Polls a condition each second, and throws after `limit` or if a node exits unexpectedly.
  ///
  /// @param goal names the condition in the error message
  void await(String goal, Duration limit, BooleanSupplier isReached)
      throws IOException, InterruptedException {
    long giveUp = System.nanoTime() + limit.toNanos();
    while (!isReached.getAsBoolean()) {
      if (System.nanoTime() - giveUp > 0) {
        throw new IOException(
            "waited %d s in vain for %s: %s".formatted(limit.toSeconds(), goal, state()));
      }
      sleep(INTERVAL);
    }
  }

  /// Returns a message if a node has exited unexpectedly or the monitoring has failed.
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  private void watch() {
    try {
      Writes printed = writes();
      for (int turn = 0; !closed.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS); turn++) {
        measureDisks();
        if (turn % INTERVALS_PER_SCRAPE == 0) {
          scrapeAll();
          ClusterFiles.keepLogs(cluster.directory(), logs);
        }
        if (System.nanoTime() - printed.atNanos() >= PROGRESS_INTERVAL.toNanos()) {
          Writes now = writes();
          printProgress(now, printed);
          printed = now;
        }
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      failure = "the cluster could not be watched: " + e;
    }
  }

  private void scrapeAll() {
    for (int node = 0; node < cluster.size(); node++) {
      scrape(node);
    }
  }

  private void scrape(int node) {
    boolean wasRunning = running.contains(node);
    try {
      record(node, cluster.metrics(node));
    } catch (IOException e) {
      // A node that is only slow gives its counters to the next scrape.
      if (e instanceof ConnectException && wasRunning && running.contains(node)) {
        failure = "node-%d has exited; its log is in %s".formatted(node, logs);
      }
    }
  }

  private synchronized void record(int node, HttpPage metrics) {
    received.record(node, metrics);
    sent.record(node, metrics);
    recordHeap(metrics.sum("jvm_gc_live_data_size_bytes") >> 20);
  }

  private synchronized void recordHeap(long mib) {
    heapMib = Math.max(heapMib, mib);
  }

  private void measureDisks() throws IOException {
    OptionalInt node = comparedDisk;
    if (node.isPresent()) {
      List<Long> others = diskBytes();
      long own = others.remove(node.getAsInt());
      double mean = others.stream().mapToLong(Long::longValue).average().orElseThrow();
      synchronized (this) {
        diskRatio = Math.max(diskRatio, own / mean);
      }
    }
  }

  private List<Long> diskBytes() throws IOException {
    List<Long> bytes = new ArrayList<>();
    for (int node = 0; node < cluster.size(); node++) {
      bytes.add(ClusterFiles.bytes(cluster.directory(), node));
    }
    return bytes;
  }

  private void printProgress(Writes now, Writes before) throws IOException {
    LargeResult.Nodes nodes = nodes();
    System.err.println(
        String.format(
            Locale.ROOT,
            "bench: %s %d s: %,.0f writes/s, %,d in all, %d failed; tables sent %,.0f MB; heap %d MiB; disks %s MB; %s",
            label,
            Duration.ofNanos(now.atNanos() - beganNanos).toSeconds(),
            now.rateSince(before),
            now.succeeded(),
            now.failed(),
            nodes.sentBytes() / 1e6,
            nodes.heapMib(),
            diskBytes().stream().map(bytes -> bytes / 1_000_000).toList(),
            state()));
  }

  private String state() {
    var parts = new ArrayList<String>();
    switch (cluster.admin().health()) {
      case Answer.Unknown<ClusterHealth>(var _, var why) -> parts.add("health unknown: " + why);
      case Answer.Known<ClusterHealth>(var health) -> {
        parts.add(health.level().name());
        health.shards().stream()
            .filter(shard -> shard.shard() != ClusterState.META || !shard.why().isEmpty())
            .forEach(shard -> parts.add(describe(shard)));
      }
    }
    if (cluster.admin().cluster() instanceof Answer.Known<ClusterState>(var state)) {
      for (var move : state.unfinishedMoves()) {
        parts.add(
            "move of shard %d to %s %s %d/%d MB %s"
                .formatted(
                    move.shard(),
                    move.to(),
                    move.phase(),
                    move.bytesDone() / 1_000_000,
                    move.bytesTotal() / 1_000_000,
                    move.note())
                .strip());
      }
    }
    return String.join("; ", parts);
  }

  private static String describe(ClusterHealth.Shard shard) {
    String lags =
        shard.replicas().stream()
            .map(replica -> replica.node() + "=" + (replica.lag() < 0 ? "?" : replica.lag()))
            .collect(Collectors.joining(" "));
    String name = shard.shard() == ClusterState.META ? "meta" : "shard " + shard.shard();
    String why = shard.why().isEmpty() ? "" : " (" + shard.why() + ")";
    return "%s led by %s, lag %s%s".formatted(name, shard.leader(), lags, why);
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
