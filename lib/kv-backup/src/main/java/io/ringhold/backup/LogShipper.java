package io.ringhold.backup;

import io.ringhold.api.admin.v1.AccessRequest;
import io.ringhold.api.admin.v1.AccessResponse;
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

  /// The feature level from which a cluster knows when its catalog has changed.
  private static final int CATALOG_HISTORY = 13;

  private final AdminRpcClient nodes;
  private final Repository repository;
  private final Consumer<String> warnings;
  private final String clusterId;
  private final String writer = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());

  /// Where the next segment begins. It is null until the log has a segment to continue.
  private @Nullable Position position;

  private SegmentName last = new SegmentName(0, 0, 0, writer);
  private long notedMs;
  private long epoch = 1;

  /// @param until the repository has all changes up to this time
  /// @param more whether more changes are waiting, so that the next call should follow at once
  /// @param unbrokenFromMs the log continues each backup that was taken at this time or later
  /// @param problem why changes of an AVAILABLE keyspace are not saved, or null
  public record Shipped(
      Instant until, long changes, boolean more, long unbrokenFromMs, @Nullable String problem) {}

  private record Position(HistoryReader strong, AvailableLog available, long unbrokenFromMs) {}

  private record Read(Segment.Builder segment, AvailableLog.Read available) {}

  /// Creates a shipper that continues after the last undamaged segment. Without a log it begins at
  /// the last backup, finished or not, or else at the present.
  public LogShipper(KvClientOptions cluster, Repository repository, Consumer<String> warnings)
      throws IOException, InterruptedException {
    this.repository = repository;
    this.warnings = warnings;
    nodes = new AdminRpcClient(cluster);
    try {
      clusterId = nodes.cluster().getClusterId();
      repository.claimFor(clusterId);
      notedMs = new LogEndMarker(repository).notedMs();
      findEnd();
    } catch (IOException | RuntimeException e) {
      nodes.close();
      throw e;
    }
  }

  private void findEnd() throws IOException {
    List<SegmentName> log = repository.log();
    for (SegmentName name : log.reversed()) {
      last = log.getLast();
      if (repository.segmentIfWhole(name).orElse(null) instanceof Segment whole) {
        // A log of 0.3.0 or before does not say whether it has a gap.
        continueAfter(
            whole, whole.getUnbrokenFromMs() > 0 ? whole.getUnbrokenFromMs() : name.newestAtMs());
        return;
      }
    }
  }

  /// Uploads the cluster's next changes as one log segment. After an [IOException], call it again.
  public Shipped ship() throws IOException, InterruptedException {
    return ship(0);
  }

  /// @param restorableUntilMs the last moment that can be restored, for a metric of the nodes
  Shipped ship(long restorableUntilMs) throws IOException, InterruptedException {
    ClusterResponse cluster = nodes.cluster();
    Read read = read(cluster, restorableUntilMs);
    addCatalogs(read.segment(), cluster);
    Segment segment = read.segment().setEndIsNoted(notedMs > 0).build();
    var name =
        new SegmentName(
            Math.max(last.newestAtMs(), newestAtMs(segment)),
            last.number() + 1,
            HistoryReader.completeAtMs(segment),
            writer);
    repository.claimFor(clusterId);
    repository.write(name.toString(), segment.toByteArray());
    continueAfter(segment, segment.getUnbrokenFromMs());
    last = name;
    long untilMs = name.completeAtMs() - 1;
    if (untilMs > notedMs) { // not while a lost end is shipped again
      new LogEndMarker(repository).note(untilMs);
      notedMs = untilMs;
    }
    return new Shipped(
        Instant.ofEpochMilli(untilMs),
        segment.getPagesList().stream().mapToLong(HistoryPage::getChangesCount).sum(),
        HistoryReader.hasMore(segment) || read.available().more(),
        segment.getUnbrokenFromMs(),
        read.available().problem());
  }

  private static long newestAtMs(Segment segment) {
    return Math.max(HistoryReader.newestAtMs(segment), AvailableLog.newestAtMs(segment));
  }

  private void addCatalogs(Segment.Builder segment, ClusterResponse before)
      throws IOException, InterruptedException {
    var request = AccessRequest.newBuilder().setCatalogsFromEpoch(epoch).build();
    AccessResponse access = nodes.ask(admin -> admin.access(request));
    ClusterResponse cluster = access.getEpoch() == before.getEpoch() ? before : nodes.cluster();
    segment
        .addAllKeyspaces(cluster.getKeyspacesList())
        .setKeyspacesAtMs(repository.clock.millis())
        .setEpoch(access.getEpoch());
    segment.addAllCatalogs(
        cluster.getFeatureLevel() >= CATALOG_HISTORY
            ? access.getCatalogsList()
            : List.of(
                SavedCatalog.polled(
                    segment.build(), access.getRolesList(), access.getUsersList())));
  }

  private void continueAfter(Segment segment, long unbrokenFromMs) {
    position = atPresent(unbrokenFromMs);
    position.strong().continueAfter(segment);
    position.available().continueAfter(segment);
    epoch = Math.max(1, segment.getEpoch());
  }

  private Position after(Manifest backup) {
    Position after = atPresent(backup.getTakenAtMs());
    backup
        .getCheckpointsList()
        .forEach(shard -> after.strong().continueAfter(shard.getArc(), shard.getVersion()));
    after.available().continueAfter(backup);
    return after;
  }

  private Position atPresent(long unbrokenFromMs) {
    return new Position(
        new HistoryReader(nodes, 0), new AvailableLog(nodes, repository), unbrokenFromMs);
  }

  private Read read(ClusterResponse cluster, long restorableUntilMs)
      throws IOException, InterruptedException {
    if (position != null && readOn(position, cluster, restorableUntilMs) instanceof Read next) {
      return next;
    }
    boolean hasGap = position != null;
    // Read this position before listing the backups: a backup that has no checkpoints by then
    // stores all changes up to this position itself.
    Read now = read(atPresent(0), cluster, restorableUntilMs);
    for (Manifest backup : backupsAfterTheLog()) {
      if (readOn(after(backup), cluster, restorableUntilMs) instanceof Read next) {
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
          GAP + "It continues from now. The moments up to the next backup cannot be restored");
    }
    return now;
  }

  /// Reads the next segment, or returns null if the cluster no longer has its changes.
  private static @Nullable Read readOn(
      Position from, ClusterResponse cluster, long restorableUntilMs)
      throws IOException, InterruptedException {
    try {
      return read(from, cluster, restorableUntilMs);
    } catch (AdminRpcClient.HistoryGone _) {
      return null;
    }
  }

  /// The AVAILABLE keyspaces come first, so that the end of the segment includes what is read of
  /// them.
  private static Read read(Position from, ClusterResponse cluster, long restorableUntilMs)
      throws IOException, InterruptedException {
    AvailableLog.Read available = from.available().read(cluster);
    Segment.Builder segment =
        from.strong().read(restorableUntilMs).setAvailable(available.changes());
    boolean beginsHere = from.unbrokenFromMs() == 0 || available.hasGap();
    segment.setUnbrokenFromMs(beginsHere ? newestAtMs(segment.build()) : from.unbrokenFromMs());
    return new Read(segment, available);
  }

  /// Returns the last complete backup and the running backups that have checkpoints, oldest first,
  /// without those that were taken before the end of the log. Their lists of files are left out.
  private List<Manifest> backupsAfterTheLog() throws IOException {
    // In this order, a backup that finishes meanwhile is not missed.
    List<Manifest> all =
        repository.summarize(
            repository.names(Repository.RUNNING),
            LogShipper::withoutFiles,
            backup -> Instant.ofEpochMilli(backup.getTakenAtMs()));
    return Stream.concat(all.stream(), Stream.of(withoutFiles(repository.previous())))
        .filter(backup ->
            backup.getCheckpointsCount() > 0 && backup.getTakenAtMs() >= last.completeAtMs())
        .sorted(Comparator.comparingLong(Manifest::getTakenAtMs))
        .toList();
  }

  private static Manifest withoutFiles(Manifest backup) {
    var small = backup.toBuilder().clearStamps();
    small.getCheckpointsBuilderList().forEach(shard -> shard.clearFiles().clearLeasedKeys());
    return small.build();
  }

  @Override
  public void close() {
    nodes.close();
  }
}
