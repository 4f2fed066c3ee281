package io.ringhold.verify.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// Deletes the data directories of a `kv verify` run, with or without the servers' logs.
final class RunCleanup {
  private RunCleanup() {}

  /// Deletes the servers' data but keeps their logs, which explain pauses even in a passed run.
  static void keepOnlyLogs(Path servers) throws IOException {
    if (Files.exists(servers)) {
      try (Stream<Path> files = Files.list(servers)) {
        for (Path data : files.filter(file -> !file.toString().endsWith(".log")).toList()) {
          delete(data);
        }
      }
    }
  }

  static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
