package io.ringhold.storage.compaction;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.sstable.ClosedTables;
import io.ringhold.storage.sstable.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// `compaction-picks.txt`: levels with their tables, and below each `pick` what is compacted. A
/// table is `first-last`, with `:bytes` (else 10), and `@ms` when it is due for what is dead in it.
/// Nobody keeps keys that begin with a capital. With `-Dringhold.rewrite=true` it is written anew.
class CompactionPickerTest {
  private static final Path PICKS = Path.of("src/test/resources/compaction-picks.txt");
  private static final Pattern TABLE =
      Pattern.compile("(?<first>\\w+)-(?<last>\\w+)(:(?<bytes>\\d+))?(@(?<due>\\d+))?");
  private static final CompactionPicker PICKER = new CompactionPicker(4, 100);
  private static final long NOW_MS = 1_000;

  private final Map<Integer, List<Table>> levels = new TreeMap<>();
  private long tables = 1_000;

  @Test
  void picksAsWritten() throws IOException {
    var lines = new ArrayList<String>();
    for (String line : Files.readAllLines(PICKS)) {
      if (line.equals("pick")) {
        lines.add(line);
        lines.add("  " + pick());
        levels.clear();
      } else if (!line.startsWith("  ")) {
        lines.add(line);
        if (line.startsWith("level ")) {
          var words = line.split(" ", 3);
          levels.put(Integer.parseInt(words[1]), tables(words[2]));
        }
      }
    }
    String picked = String.join("\n", lines) + "\n";
    if (Boolean.getBoolean("ringhold.rewrite")) {
      Files.writeString(PICKS, picked);
    }
    assertThat(PICKS).as("what is written, against what is picked").hasContent(picked);
  }

  /// Newest first.
  private List<Table> tables(String words) {
    return TABLE
        .matcher(words)
        .results()
        .map(table ->
            ClosedTables.of(
                tables--,
                table.group("first"),
                table.group("last"),
                table.group("bytes") == null ? 10 : Long.parseLong(table.group("bytes")),
                table.group("due") == null ? Long.MAX_VALUE : Long.parseLong(table.group("due"))))
        .toList();
  }

  private String pick() {
    var version =
        Version.of(
            IntStream.range(0, Version.LEVELS)
                .mapToObj(level -> levels.getOrDefault(level, List.of()))
                .toList());
    var compaction = PICKER.pick(version, entry -> entry.copyOfKey()[0] >= 'a', NOW_MS);
    if (compaction == null) {
      return "nothing";
    }
    String what = "level %d %s".formatted(compaction.level(), names(compaction.upper()));
    if (!compaction.lower().isEmpty()) {
      what += " and level %d %s".formatted(compaction.target(), names(compaction.lower()));
    }
    return "%s %s level %d"
        .formatted(what, compaction.onlyMoves() ? "move to" : "merge into", compaction.target());
  }

  private static String names(List<Table> tables) {
    return tables.stream()
        .map(Table::info)
        .map(info ->
            new String(info.firstKey(), US_ASCII) + "-" + new String(info.lastKey(), US_ASCII))
        .collect(Collectors.joining(" "));
  }
}
