package io.ringhold.cli.bulk;

import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import java.util.ArrayList;
import java.util.List;

/// Collects the records that a later one with the same key would replace, for the refusal.
final class Duplicates {
  private static final int NAMED_MAX = 5;

  private final List<String> named = new ArrayList<>();
  private long count;
  private long firstLine;

  void add(byte[] key, long earlierLine, long line) {
    if (count++ == 0) {
      firstLine = line;
    }
    if (named.size() < NAMED_MAX) {
      named.add(
          "\"%s\" %s"
              .formatted(
                  Utf8.visible(key),
                  earlierLine == line
                      ? "twice in line " + line
                      : "in lines " + earlierLine + " and " + line));
    }
  }

  boolean isEmpty() {
    return count == 0;
  }

  /// Returns the first line that repeats a key.
  long firstLine() {
    return firstLine;
  }

  String refusal() {
    return "%s would be lost to a later one with the same key: %s%s; make the keys unique, as with --key '{a}/{b}', or give --last-wins"
        .formatted(
            count == 1 ? "a record" : Units.count(count) + " records",
            String.join(", ", named),
            count > NAMED_MAX ? ", ..." : "");
  }
}
