package io.ringhold.backup;

import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.api.v1.Change;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads all changes of a running cluster from some point on: from the log as far as that reaches,
/// and then from the cluster's own history. The changes of a key come once, and in their order.
final class ChangeReader {
  private static final int SEGMENTS_AHEAD = 4;

  /// Only a second shipper can fill a gap, and its segment sorts close to the gap.
  private static final int SEGMENTS_AFTER_GAP_MAX = 16;

  /// Neither the log nor the cluster has the changes that come next.
  static final class Gap extends IOException {
    private static final long serialVersionUID = 1L;

    private Gap(String message) {
      super(message);
    }
  }

  private final AdminRpcClient nodes;

  /// It is null if its log is of no use, as that of another cluster.
  private final @Nullable Repository repository;

  private final Consumer<String> progress;
  private final ChangePosition position = new ChangePosition();
  private final HistoryReader history;

  /// The changes up to this time are not wanted.
  private long afterMs;

  private List<String> segmentsOfBackup = List.of();
  private boolean isLogDue;
  private volatile String damage = "";

  private ChangeReader(
      AdminRpcClient nodes, @Nullable Repository repository, Consumer<String> progress) {
    this.nodes = nodes;
    this.repository = repository;
    this.progress = progress;
    history = new HistoryReader(nodes, 0);
  }

  /// Returns a reader of the changes that a replay lacks. The repository must be the cluster's.
  static ChangeReader after(Replay replay, AdminRpcClient nodes, Consumer<String> progress)
      throws IOException {
    var reader = new ChangeReader(nodes, replay.repository, progress);
    reader.afterMs = replay.atMs;
    reader.segmentsOfBackup = replay.backup.getSegmentsList();
    reader.isLogDue = true;
    replay
        .backup
        .getCheckpointsList()
        .forEach(one -> reader.skipTo(one.getArc(), one.getVersion()));
    // The replay has read the log since the backup, so that need not be downloaded again.
    for (SegmentName name : replay.repository.log().reversed()) {
      if (name.newestAtMs() <= replay.atMs
          && name.newestAtMs() > replay.backup.getTakenAtMs()
          && reader.segment(replay.repository, name) instanceof Segment last
          && last.getPagesCount() > 0) {
        reader.skip(last);
        break;
      }
    }
    return reader;
  }

  static ChangeReader fromNow(AdminRpcClient nodes) throws IOException, InterruptedException {
    var reader = new ChangeReader(nodes, null, _ -> {});
    reader.skip(reader.present());
    return reader;
  }

  /// Whether the repository has the log of this cluster.
  static boolean hasLogOf(AdminRpcClient nodes, Repository repository) throws IOException {
    return repository.owner().filter(nodes.clusterId()::equals).isPresent();
  }

  /// Returns the time before which all changes have been read.
  long completeAtMs() {
    return position.completeAtMs();
  }

  /// Gives `changes` the new changes, including all that were acknowledged before this call.
  void catchUp(Consumer<Change> changes) throws IOException, InterruptedException {
    if (isLogDue && repository != null) {
      isLogDue = false;
      for (String name : segmentsOfBackup) {
        var _ = take(Segment.parseFrom(repository.read(name)), changes);
      }
      var _ = readLog(repository, changes);
    }
    while (true) {
      try {
        readCluster(changes);
        return;
      } catch (AdminRpcClient.HistoryGone _) {
        // The log may have grown by what the cluster has dropped meanwhile.
        if (repository == null || !readLog(repository, changes)) {
          throw gap();
        }
      }
    }
  }

  private Gap gap() {
    return new Gap(
        "neither the log nor the cluster has all changes after %s%s"
            .formatted(Instant.ofEpochMilli(Math.max(afterMs, completeAtMs() - 1)), damage));
  }

  /// Returns whether the log had anything new.
  private boolean readLog(Repository from, Consumer<Change> changes) throws IOException {
    long fromMs = Math.max(afterMs + 1, completeAtMs());
    List<SegmentName> log = from.log().stream().filter(one -> one.newestAtMs() >= fromMs).toList();
    boolean hasAdvanced = false;
    int afterGap = 0;
    try (var segments = new OrderedPrefetcher<>(log, SEGMENTS_AHEAD, name -> segment(from, name))) {
      for (int i = 0; i < log.size() && afterGap < SEGMENTS_AFTER_GAP_MAX; i++) {
        progress.accept("reading the log of " + Instant.ofEpochMilli(log.get(i).newestAtMs()));
        Segment segment = segments.next();
        hasAdvanced |= take(segment, changes);
        afterGap = hasTaken(segment) ? 0 : afterGap + 1;
      }
    }
    return hasAdvanced;
  }

  /// Returns an empty segment for a damaged one, because the cluster may still have its changes.
  private Segment segment(Repository from, SegmentName name) throws IOException {
    try {
      return from.segment(name);
    } catch (BackupException _) {
      damage = ", as the object %s is damaged".formatted(name);
      return Segment.getDefaultInstance();
    }
  }

  private void readCluster(Consumer<Change> changes) throws IOException, InterruptedException {
    Segment end = null;
    while (true) {
      Segment segment = history.read(0).build();
      var _ = take(segment, changes);
      if (!hasTaken(segment)) {
        throw gap();
      }
      if (!HistoryReader.hasMore(segment)) {
        return;
      }
      progress.accept("reading the changes of " + Instant.ofEpochMilli(completeAtMs()));
      // Busy writers may always leave more to read.
      end = end == null ? present() : end;
      if (hasTaken(end)) {
        return;
      }
    }
  }

  private Segment present() throws IOException, InterruptedException {
    return new HistoryReader(nodes, 0).read(0).build();
  }

  /// Returns whether the segment has advanced the position.
  private boolean take(Segment segment, Consumer<Change> changes) {
    boolean hasAdvanced = false;
    for (HistoryPage page : segment.getPagesList()) {
      boolean isNew = !position.hasReached(page.getArc(), page.getVersion());
      for (Change change : position.take(page)) {
        if (change.getWrittenAtMs() > afterMs) {
          changes.accept(change);
        }
      }
      hasAdvanced |= isNew && position.hasReached(page.getArc(), page.getVersion());
      continueAt(page.getArc(), page.getVersion());
    }
    return hasAdvanced;
  }

  private boolean hasTaken(Segment segment) {
    return segment.getPagesList().stream()
        .allMatch(page -> position.hasReached(page.getArc(), page.getVersion()));
  }

  private void skip(Segment segment) {
    segment.getPagesList().forEach(page -> skipTo(page.getArc(), page.getVersion()));
  }

  private void skipTo(ShardArc arc, long version) {
    position.skipTo(arc, version);
    continueAt(arc, version);
  }

  /// Makes the next read of the cluster begin at this version, if the position is exactly there.
  private void continueAt(ShardArc arc, long version) {
    if (position.hasReached(arc, version) && !position.hasReached(arc, version + 1)) {
      history.continueAfter(arc, version);
    }
  }
}
