package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.Change;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Identifies the put or delete that gave a key a version, as the target of a restore. Keyspaces
/// share their shards, so a key and a version name one write in the whole cluster.
public record KeyVersion(String key, long version) {
  /// Returns the time of this write. A restore to that time has the key as this write left it.
  ///
  /// @throws BackupException if the log lacks the write, or the key changed again in the same ms
  public Instant timeIn(Repository repository) throws IOException {
    Map<ByteString, Long> overwrittenAtMs = new HashMap<>(); // in each keyspace
    for (SegmentName name : repository.log().reversed()) {
      for (Change change : changesOfKey(repository, name).reversed()) {
        if (change.getVersion() > version) {
          overwrittenAtMs.merge(change.getKey(), change.getWrittenAtMs(), Math::min);
        } else if (change.getVersion() == version) {
          return time(change, overwrittenAtMs.getOrDefault(change.getKey(), Long.MAX_VALUE));
        }
      }
    }
    throw new BackupException(
        "the log in %s has no write of '%s' with version %d, so nothing was changed. Check the version, or give a time. kv backup list shows where the log ends"
            .formatted(repository.bucket, key, version));
  }

  private List<Change> changesOfKey(Repository repository, SegmentName name) throws IOException {
    ByteString wanted = ByteString.copyFrom(key, UTF_8);
    return repository.segment(name).getPagesList().stream()
        .flatMap(page -> page.getChangesList().stream())
        .filter(change -> change.getKey().substring(Integer.BYTES).equals(wanted))
        .toList();
  }

  private Instant time(Change change, long overwrittenAtMs) {
    Instant time = Instant.ofEpochMilli(change.getWrittenAtMs());
    if (overwrittenAtMs == change.getWrittenAtMs()) {
      throw new BackupException(
          "cannot restore '%s' at version %d, because another write changed it in the same millisecond. Nothing was changed. For the moment before both writes, use --to %s"
              .formatted(key, version, time.minusMillis(1)));
    }
    return time;
  }
}
