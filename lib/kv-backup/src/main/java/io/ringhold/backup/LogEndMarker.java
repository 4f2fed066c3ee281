package io.ringhold.backup;

import io.ringhold.api.backup.v1.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;

/// A repository object that records how far the change log reaches. Without it, a log that has lost
/// its newest segments would look like one that was stopped earlier.
record LogEndMarker(Repository repository) {
  static final String NAME = "log-end";

  /// Records that the archived log is complete up to this time. Upload that part of the log first.
  void note(long untilMs) throws IOException {
    repository.write(NAME, ByteBuffer.allocate(Long.BYTES).putLong(untilMs).array());
  }

  /// Returns the recorded end time of the log, or 0 if the marker is missing or damaged.
  long notedMs() throws IOException {
    return repository.readIfWhole(NAME).map(note -> ByteBuffer.wrap(note).getLong()).orElse(0L);
  }

  /// Returns the last time that can be restored: the end of the log, or `backupAtMs` if later.
  ///
  /// @throws BackupException if the repository has lost a later part of the log, or may have
  long lastMomentMs(long backupAtMs) throws IOException {
    long notedMs = notedMs(); // before the list, because a shipper may be running
    List<SegmentName> log = repository.log();
    long lastMs =
        log.stream().mapToLong(name -> name.completeAtMs() - 1).reduce(backupAtMs, Math::max);
    if (notedMs > lastMs) {
      throw lost("is missing: it had reached " + Instant.ofEpochMilli(notedMs), lastMs);
    }
    if (notedMs == 0
        && lastMs > backupAtMs
        && repository.segmentIfWhole(log.getLast()).map(Segment::getEndIsNoted).orElse(true)
        && notedMs() == 0) {
      throw lost("may be missing: the object %s is lost or damaged".formatted(NAME), lastMs);
    }
    return lastMs;
  }

  private BackupException lost(String problem, long lastMs) {
    return new BackupException(
        "the end of the log in %s %s. If the cluster still runs, make a new backup. To use what is left, add: --to %s"
            .formatted(repository.bucket, problem, Instant.ofEpochMilli(lastMs)));
  }
}
