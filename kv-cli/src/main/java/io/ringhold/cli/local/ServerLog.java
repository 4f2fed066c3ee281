package io.ringhold.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Reads a local server's log file, from its latest start on, to report why the process exited.
record ServerLog(Path file, long from) {
  private static final int TAIL_BYTES_MAX = 64 << 10;

  private static final int LINE_LENGTH_MAX = 200;

  /// A server that cannot start says why in a line that begins so.
  private static final String REASON_PREFIX = "ringhold: ";

  static ServerLog fromNowOn(Path file) throws IOException {
    return new ServerLog(file, Files.exists(file) ? Files.size(file) : 0);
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
      long start = Math.max(from, log.length() - TAIL_BYTES_MAX);
      byte[] tail = new byte[(int) (log.length() - start)];
      log.seek(start);
      log.readFully(tail);
      return new String(tail, UTF_8);
    } catch (IOException e) {
      return "";
    }
  }
}
