package io.ringhold.backup;

import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.client.KvClientOptions;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Archives the change log of a cluster in its backup repository, for a point-in-time restore to
/// any moment after a backup.
public final class LogShipper implements AutoCloseable {
  private static final String GAP =
      "the log has a gap, because the cluster no longer has the changes that come next. ";

  private final AdminRpcClient nodes;
  private final Repository repository;
  private final Consumer<String> warnings;
  private final String clusterId;
  private final String writer = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());

  /// The reader of the cluster's changes. It is null until the log has a segment to continue.
  private @Nullable HistoryReader reader;

  private SegmentName last = new SegmentName(0, 0, 0, writer);
  private long notedMs;

  /// The time up to which the log is archived, which the nodes export as a metric. It is capped at
  /// the last upload's time, so a shard whose clock is ahead cannot hide that uploads stopped.
  private long archivedAtMs;

  /// @param until the repository has all changes up to this time
  /// @param more whether more changes are waiting, so that the next call should follow at once
  public record Shipped(Instant until, long changes, boolean more) {}

  /// Creates a shipper that continues where the log ends. Without a log it begins at the last
  /// backup, finished or not, or else at the present.
  public LogShipper(KvClientOptions cluster, Repository repository, Consumer<String> warnings)
      throws IOException, InterruptedException {
    this.repository = repository;
    this.warnings = warnings;
    nodes = new AdminRpcClient(cluster);
    clusterId = nodes.cluster().getClusterId();
    repository.claimFor(clusterId);
    notedMs = new LogEndMarker(repository).notedMs();
    List<SegmentName> log = repository.log();
    if (!log.isEmpty()) {
      last = log.getLast();
      continueAfter(repository.segment(last));
    }
  }

  /// Uploads the cluster's next changes as one log segment. After an [IOException], call it again.
  public Shipped ship() throws IOException, InterruptedException {
    Segment.Builder read = read();
    ClusterResponse cluster = nodes.cluster();
    Segment segment =
        read.addAllKeyspaces(cluster.getKeyspacesList())
            .setKeyspacesAtMs(repository.clock.millis())
            .setEndIsNoted(notedMs > 0)
            .build();
    var name =
        new SegmentName(
            Math.max(last.newestAtMs(), HistoryReader.newestAtMs(segment)),
            last.number() + 1,
            HistoryReader.completeAtMs(segment),
            writer);
    repository.claimFor(clusterId);
    repository.write(name.toString(), segment.toByteArray());
    continueAfter(segment);
    last = name;
    long untilMs = name.completeAtMs() - 1;
    if (untilMs > notedMs) { // not while a lost end is shipped again
      new LogEndMarker(repository).note(untilMs);
      notedMs = untilMs;
    }
    return new Shipped(
        Instant.ofEpochMilli(untilMs),
        segment.getPagesList().stream().mapToLong(HistoryPage::getChangesCount).sum(),
        HistoryReader.hasMore(segment));
  }

  private void continueAfter(Segment segment) {
    reader = new HistoryReader(nodes, 0);
    reader.continueAfter(segment);
    archivedAtMs = Math.min(HistoryReader.completeAtMs(segment), segment.getKeyspacesAtMs());
  }

  private Segment.Builder read() throws IOException, InterruptedException {
    if (reader != null && readOn(reader) instanceof Segment.Builder next) {
      return next;
    }
    boolean hasGap = reader != null;
    // Read this position before listing the backups: a backup that has no checkpoints by then
    // stores all changes up to this position itself.
    Segment.Builder now = new HistoryReader(nodes, 0).read(0);
    for (Manifest backup : backupsAfterTheLog()) {
      var fromBackup = new HistoryReader(nodes, 0);
      backup
          .getCheckpointsList()
          .forEach(shard -> fromBackup.continueAfter(shard.getArc(), shard.getVersion()));
      if (readOn(fromBackup) instanceof Segment.Builder next) {
        if (hasGap) {
          warnings.accept(
              GAP
                  + "It continues from backup %s. The moments in the gap cannot be restored"
                      .formatted(backup.getId()));
        }
        return next;
      }
      hasGap = true;
    }
    if (hasGap) {
      warnings.accept(
          GAP
              + "It continues from now. Later moments can be restored only after a new backup: run kv backup create");
    }
    return now;
  }

  /// Reads the next segment, or returns null if the cluster no longer has its changes.
  private Segment.@Nullable Builder readOn(HistoryReader from)
      throws IOException, InterruptedException {
    try {
      return from.read(archivedAtMs);
    } catch (AdminRpcClient.HistoryGone _) {
      return null;
    }
  }

  /// Returns the last complete backup and the running backups that have checkpoints, oldest first,
  /// without those that were taken before the end of the log.
  private List<Manifest> backupsAfterTheLog() throws IOException {
    // In this order, a backup that finishes meanwhile is not missed.
    List<Manifest> running = repository.manifests(Repository.RUNNING);
    List<Manifest> complete = repository.manifests(Repository.BACKUPS);
    return Stream.concat(running.stream(), complete.reversed().stream().limit(1))
        .filter(backup ->
            backup.getCheckpointsCount() > 0 && backup.getTakenAtMs() >= last.completeAtMs())
        .sorted(Comparator.comparingLong(Manifest::getTakenAtMs))
        .toList();
  }

  @Override
  public void close() {
    nodes.close();
  }
}
