package io.ringhold.backup;

import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The backup from which a [Replay] starts, and the point in the change log at which it ends.
///
/// @param atMs the moment; with a segment, the time of its upload
/// @param segment if set, all changes up to its end are taken, whatever their time. See [LogTail]
record RestorePoint(
    Manifest backup, long atMs, @Nullable SegmentName segment, boolean maySplitTransactions) {
  static RestorePoint of(Repository repository, Replay.Moment moment) throws IOException {
    var tail = new LogTail(repository);
    if (moment.segment() instanceof String asked) {
      SegmentName end =
          SegmentName.parse(asked)
              .filter(repository.log()::contains)
              .orElseThrow(() ->
                  new BackupException(
                      "%s has no segment '%s', so nothing was changed. Copy the name as kv has printed it"
                          .formatted(repository.bucket, asked)));
      Manifest backup =
          backup(repository, moment.backup(), Instant.ofEpochMilli(end.newestAtMs() - 1));
      return new RestorePoint(
          backup,
          uploadedAtMs(repository, end, backup),
          end,
          tail.maySplitTransactions(backup, end));
    }
    Manifest backup = backup(repository, moment.backup(), moment.at());
    if (!moment.equals(Replay.Moment.LATEST)) {
      return new RestorePoint(
          backup,
          moment.at() == null ? backup.getTakenAtMs() : moment.at().toEpochMilli(),
          null,
          false);
    }
    long lastMs = new LogEndMarker(repository).lastMomentMs(backup.getTakenAtMs());
    for (String lost : Inventory.lost(repository, id -> id.compareTo(backup.getId()) > 0)) {
      if (ObjectNames.beganAt(lost).plusSeconds(1).toEpochMilli() > lastMs) {
        throw new BackupException(
            "the manifest of backup %s in %s is damaged or missing, and the log does not reach its moment, so nothing was done. For the newest data that is left, add: --backup %s --to %s"
                .formatted(lost, repository.bucket, backup.getId(), Instant.ofEpochMilli(lastMs)));
      }
    }
    SegmentName end = tail.defaultEnd(backup, lastMs).orElse(null);
    return new RestorePoint(
        backup, end == null ? lastMs : uploadedAtMs(repository, end, backup), end, false);
  }

  /// Returns a segment's upload time by the shipper's clock, but at least 1 ms after the backup. A
  /// shard's time is not used, because it may be ahead, and live values would count as expired.
  private static long uploadedAtMs(Repository repository, SegmentName end, Manifest backup)
      throws IOException {
    return Math.max(repository.segment(end).getKeyspacesAtMs(), backup.getTakenAtMs() + 1);
  }

  private static Manifest backup(
      Repository repository, @Nullable String id, @Nullable Instant before) throws IOException {
    Predicate<Instant> isEarlyEnough = takenAt -> before == null || !takenAt.isAfter(before);
    Optional<String> chosen =
        id != null
            ? Optional.of(id)
            : repository.list().reversed().stream()
                .filter(one -> isEarlyEnough.test(one.takenAt()))
                .map(Repository.Summary::id)
                .findFirst();
    if (chosen.isPresent()) {
      Manifest backup = Manifest.parseFrom(repository.read(repository.existing(chosen.get())));
      if (isEarlyEnough.test(Instant.ofEpochMilli(backup.getTakenAtMs()))) {
        return backup;
      }
    }
    throw new BackupException(
        "found no backup%s in %s; see: kv backup list"
            .formatted(before == null ? "" : " from before " + before, repository.bucket));
  }

  /// Returns the same point, to be rebuilt from another backup.
  RestorePoint from(Manifest other) {
    return new RestorePoint(other, atMs, segment, maySplitTransactions);
  }

  /// Returns the latest write time to restore; [Long#MAX_VALUE] if the restore ends at a segment.
  long untilMs() {
    return segment == null ? atMs : Long.MAX_VALUE;
  }

  boolean mayNeed(SegmentName name) {
    return name.newestAtMs() >= backup.getTakenAtMs()
        && (segment == null || !name.isAfter(segment));
  }
}
