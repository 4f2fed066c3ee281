package io.ringhold.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// Reads a local server's log file, from its latest start on, to report why the process exited.
record ServerLog(Path file) {
  private static final int TAIL_BYTES_MAX = 64 << 10;

  private static final int LINE_LENGTH_MAX = 200;

  /// The prefix of the log line in which a server says why it cannot start.
  private static final String REASON_PREFIX = "ringhold: ";

  /// How the logged exit reason begins when a server exits on purpose in order to be restarted.
  private static final String PLANNED_EXIT = "the node stops";

  private static final String START = "--- kv local starts the node ---\n";

  /// Appends a start marker to the log, so that an earlier run's exit reason is not reported again.
  static ServerLog markStart(Path file) {
    try {
      Files.writeString(file, START, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException _) {
      // A node must start on a full disk too.
    }
    return new ServerLog(file);
  }

  boolean asksForRestart() {
    return exitReason().startsWith(PLANNED_EXIT);
  }

  /// The reason that the server gave for its end, or the last line of its log.
  String exitReason() {
    List<String> lines =
        tail().lines().filter(line -> !line.isBlank() && !belongsToStackTrace(line)).toList();
    return lines.reversed().stream()
        .filter(line -> line.startsWith(REASON_PREFIX))
        .map(line -> line.substring(REASON_PREFIX.length()))
        .findFirst()
        .orElse(lines.isEmpty() ? "it wrote nothing" : shortened(lines.getLast().strip()));
  }

  private static boolean belongsToStackTrace(String line) {
    return Character.isWhitespace(line.charAt(0)) || line.startsWith("Caused by: ");
  }

  private static String shortened(String line) {
    return line.length() <= LINE_LENGTH_MAX ? line : line.substring(0, LINE_LENGTH_MAX) + " ...";
  }

  private String tail() {
    try (var log = new RandomAccessFile(file.toFile(), "r")) {
      long start = Math.max(0, log.length() - TAIL_BYTES_MAX);
      byte[] tail = new byte[(int) (log.length() - start)];
      log.seek(start);
      log.readFully(tail);
      String text = new String(tail, UTF_8);
      int mark = text.lastIndexOf(START);
      return mark < 0 ? text : text.substring(mark + START.length());
    } catch (IOException e) {
      return "";
    }
  }
}
