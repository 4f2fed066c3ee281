package io.ringhold.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The object `pruning/TIME-BACKUP`, which says that a process is about to delete a backup, or has
/// yet to delete its data. Nobody waits for it.
record PruneMarker(long atMs, String backup) {
  private static final String FOLDER = "pruning/";
  private static final Pattern NAME = Pattern.compile(FOLDER + "(\\d{1,15})-(.*)");

  static List<PruneMarker> all(Repository repository) throws IOException {
    return repository.bucket.list(FOLDER).stream()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .map(name -> new PruneMarker(Long.parseLong(name.group(1)), name.group(2)))
        .toList();
  }

  /// Whether the process that wrote it may still go on to delete the backup.
  boolean counts(long nowMs) {
    return nowMs - atMs < Duration.ofDays(1).toMillis();
  }

  String name() {
    return FOLDER + atMs + "-" + backup;
  }
}
