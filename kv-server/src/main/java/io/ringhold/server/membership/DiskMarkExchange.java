package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.DiskMarks;
import io.ringhold.server.membership.DiskRollbackDetector.Report;
import io.ringhold.server.time.PeriodicRunner;
import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Periodically advances the [DiskMarks], and exchanges [DiskRollbackDetector] reports: once with
/// every member, and after each mark with the nodes that share a Raft group with this one.
public final class DiskMarkExchange implements AutoCloseable {
  private static final Logger LOG = System.getLogger(DiskMarkExchange.class.getName());

  /// Sends a report to a node and returns that node's report, without blocking.
  public interface Rpc {
    CompletableFuture<Report> exchange(Member peer, Report own);
  }

  private final String storeId;
  private final DiskMarks marks;
  private final DiskRollbackDetector detector;
  private final Supplier<ClusterState> cluster;
  private final Rpc rpc;
  private final PeriodicRunner advancing =
      new PeriodicRunner(Thread.ofPlatform().daemon().name("disk-marks"));

  /// Elections wait for the first comparison with a node, so it must not wait for a slow sync.
  private final PeriodicRunner retrying =
      new PeriodicRunner(Thread.ofVirtual().name("compare-marks"));

  private boolean isFailing;
  private boolean isClosed;

  public DiskMarkExchange(
      String storeId,
      DiskMarks marks,
      DiskRollbackDetector detector,
      Supplier<ClusterState> cluster,
      Rpc rpc) {
    this.storeId = storeId;
    this.marks = marks;
    this.detector = detector;
    this.cluster = cluster;
    this.rpc = rpc;
  }

  /// Blocks until all members have answered or failed, for one election timeout at most. Without
  /// this wait, a node that remembers too little could get a vote before a witness is heard.
  public void start(Timing timing) {
    exchangeWith(_ -> true)
        .completeOnTimeout(null, timing.electionMax().toMillis(), TimeUnit.MILLISECONDS)
        .join();
    retrying.every(
        timing.watchdogPeriod(),
        () -> {
          var _ = exchangeWith(peer -> !detector.isClearedBy(peer));
        });
    advancing.every(Duration.ZERO, timing.markPeriod(), this::advanceAndReport);
  }

  private void advanceAndReport() {
    advance();
    ClusterState state = cluster.get();
    List<Integer> shards = state.shardsOf(storeId);
    var _ = exchangeWith(peer -> shards.stream().anyMatch(shard -> state.isPlaced(shard, peer)));
  }

  /// Adds a mark, unless this disk is an older copy: its marks would make the original look stale.
  private synchronized void advance() {
    if (isClosed || detector.finding().isDone() || !cluster.get().allows(Feature.DISK_MARKS)) {
      return;
    }
    try {
      marks.advance();
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.log(
            Level.WARNING,
            "cannot write the file marks ({0}). No data is lost, but a volume snapshot taken meanwhile may not be noticed when it is restored. Check the free disk space",
            e.getMessage());
      }
      isFailing = true;
    }
  }

  /// Exchanges reports with the selected disks. A removed disk takes part for as long as it votes.
  private CompletableFuture<Void> exchangeWith(Predicate<String> storeIds) {
    ClusterState state = cluster.get();
    return CompletableFuture.allOf(
        state.members().stream()
            .filter(peer -> !peer.storeId().equals(storeId) && storeIds.test(peer.storeId()))
            .filter(peer -> peer.belongs() || !state.shardsOf(peer.storeId()).isEmpty())
            .map(peer ->
                rpc.exchange(peer, detector.reportFor(peer.storeId()))
                    .thenAccept(report -> detector.compare(peer.name(), report))
                    .exceptionally(_ -> null))
            .toArray(CompletableFuture[]::new));
  }

  /// Stores what the other nodes reported last. Nothing is written after it has returned.
  @Override
  public synchronized void close() {
    advance();
    isClosed = true;
    retrying.close();
    advancing.close();
  }
}
