package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Reads a file of each thread of a process from `/proc/PID/task`.
final class ThreadFiles {
  private ThreadFiles() {}

  /// Reads the file `name` in each `/proc/PID/task/TID`, and maps that directory to its text.
  static Map<Path, String> read(long pid, String name) {
    Map<Path, String> texts = new HashMap<>();
    try (var threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
      for (Path thread : threads) {
        try {
          texts.put(thread, Files.readString(thread.resolve(name)));
        } catch (IOException _) {
          // The thread has ended meanwhile.
        }
      }
    } catch (IOException _) {
      // The process has ended, or there is no /proc.
    }
    return texts;
  }
}
