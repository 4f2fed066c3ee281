package io.ringhold.verify.history;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Reads the operations of a history file, the JSON lines that [HistoryWriter] has written.
public final class HistoryReader {
  private HistoryReader() {}

  /// A line is not an operation; the message names file and line.
  public static final class MalformedException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedException(Path file, int line, IllegalArgumentException cause) {
      super("%s, line %d: %s".formatted(file, line, cause.getMessage()), cause);
    }
  }

  /// @param cutOff whether the file ends with the beginning of one more operation
  public record Read(List<Operation> operations, boolean cutOff) {}

  public static Read read(Path file) throws IOException, MalformedException {
    List<Operation> operations = new ArrayList<>();
    try (BufferedReader lines = Files.newBufferedReader(file)) {
      for (String line; (line = lines.readLine()) != null; ) {
        try {
          operations.add(OperationJson.parse(line));
        } catch (IllegalArgumentException e) {
          if (line.startsWith("{") && lines.readLine() == null && !endsWithLineFeed(file)) {
            return new Read(operations, true);
          }
          throw new MalformedException(file, operations.size() + 1, e);
        }
      }
    }
    return new Read(operations, false);
  }

  private static boolean endsWithLineFeed(Path file) throws IOException {
    try (var channel = Files.newByteChannel(file)) {
      var last = ByteBuffer.allocate(1);
      channel.position(channel.size() - 1).read(last);
      return last.get(0) == '\n';
    }
  }
}
