package io.ringhold.backup;

import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Inspects the archived changes that are dated after the last moment that all shards have reached.
///
/// Normally they are the writes of a few milliseconds. But the time of a shard never runs
/// backwards. After a clock error it stands still in the future, and all writes since then have
/// that one time. No moment has them, so a restore has to end at a segment instead.
record LogTail(Repository repository) {
  private static final Duration CLOCKS_DIFFER_MAX = Duration.ofSeconds(5);

  /// Whether the segment has a time more than 5 s after its upload, so a shard's clock was ahead.
  static boolean isAhead(SegmentName name, Segment segment) {
    return segment.getKeyspacesAtMs() > 0
        && name.newestAtMs() - segment.getKeyspacesAtMs() > CLOCKS_DIFFER_MAX.toMillis();
  }

  /// Returns the last log segment if a shard's clock ran ahead, so that a restore of the newest
  /// data must end there. Normally it returns empty, and the restore ends at `lastMomentMs`.
  ///
  /// @throws BackupException if the clock ran ahead, but ending there may split a transaction
  Optional<SegmentName> defaultEnd(Manifest backup, long lastMomentMs) throws IOException {
    List<SegmentName> log = repository.log();
    if (log.isEmpty() || log.getLast().newestAtMs() <= lastMomentMs) {
      return Optional.empty();
    }
    SegmentName last = log.getLast();
    if (repository.segmentIfWhole(last).filter(segment -> isAhead(last, segment)).isEmpty()) {
      return Optional.empty();
    }
    if (maySplitTransactions(backup, last)) {
      throw new BackupException(
          "the time of a shard was ahead of the clock of kv backup follow, so the newest writes in %s are dated in the future, and a restore by time would leave them out. Nothing was changed. To get all writes, add: --to %s. A transaction or batch that was being committed during that last upload may then be restored in part. To get whole transactions only, without the writes since the clock error, add: --to %s"
              .formatted(repository.bucket, last, Instant.ofEpochMilli(lastMomentMs)));
    }
    return Optional.of(last);
  }

  /// Whether restoring the backup and the log up to `end` may apply only part of a transaction or
  /// batch. Shards are read one by one, so a transaction is sure to be whole only if all shards'
  /// times have passed it. A full page can also end inside a batch, whose writes carry no id.
  boolean maySplitTransactions(Manifest backup, SegmentName end) throws IOException {
    Segment last = repository.segment(end);
    if (HistoryReader.hasMore(last) || maySplitFrom(end.completeAtMs(), backup)) {
      return true;
    }
    if (hasOneShard(last)) {
      return false;
    }
    for (SegmentName name : repository.log().reversed()) {
      if (!name.isAfter(end)
          && name.newestAtMs() >= end.completeAtMs()
          && hasTransactionFrom(end.completeAtMs(), repository.segment(name))) {
        return true;
      }
    }
    return false;
  }

  /// Whether the changes stored with the backup may hold only a part of a transaction or batch that
  /// was written at or after `fromMs`. They can reach further than the archived log.
  private boolean maySplitFrom(long fromMs, Manifest backup) throws IOException {
    boolean endsAtFullPage = false;
    for (String name : backup.getSegmentsList()) {
      Segment segment = Segment.parseFrom(repository.read(name));
      if (!hasOneShard(segment) && hasTransactionFrom(fromMs, segment)) {
        return true;
      }
      endsAtFullPage =
          HistoryReader.hasMore(segment) && HistoryReader.newestAtMs(segment) >= fromMs;
    }
    return endsAtFullPage;
  }

  private static boolean hasOneShard(Segment segment) {
    return segment.getPagesList().stream().map(HistoryPage::getArc).distinct().count() == 1;
  }

  private static boolean hasTransactionFrom(long fromMs, Segment segment) {
    return segment.getPagesList().stream()
        .flatMap(page -> page.getChangesList().stream())
        .anyMatch(
            change -> !change.getTransaction().isEmpty() && change.getWrittenAtMs() >= fromMs);
  }
}
