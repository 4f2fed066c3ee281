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

  /// Repeats the rollback check with peers that have not answered. It has a thread of its own,
  /// because elections wait for that check, and must not wait for an fsync.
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

  /// Starts the periodic check for a disk rollback, after waiting up to one election timeout for
  /// all members to answer. Otherwise this disk could vote before a peer has shown it to be stale.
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

  /// Writes a new progress mark, unless this disk is known to be an old copy of the node's disk.
  /// The original would lack that mark, and would seem rolled back too if it were attached again.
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

  /// Compares disk progress marks with the selected members, also removed ones that hold replicas.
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

  /// Tries to write a last progress mark, with those heard from peers. Nothing is written later.
  @Override
  public synchronized void close() {
    advance();
    isClosed = true;
    retrying.close();
    advancing.close();
  }
}
