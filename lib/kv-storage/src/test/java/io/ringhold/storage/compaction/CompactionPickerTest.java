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
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Checks the cases of `compaction-picks.txt`, which also explains their notation. With
/// `-Dringhold.rewrite=true` the results in that file are written anew.
class CompactionPickerTest {
  private static final Path PICKS = Path.of("src/test/resources/compaction-picks.txt");
  private static final Pattern TABLE =
      Pattern.compile(
          "(?<first>\\w+)-(?<last>\\w+)(:(?<bytes>\\d+))?(/(?<tombstones>\\d+))?(@(?<due>\\d+))?");
  private static final long NOW_MS = 1_000;

  private final Map<Integer, List<Table>> levels = new TreeMap<>();
  private CompactionPicker picker = newPicker();
  private long tables = 1_000;

  @Test
  void picksAsWritten() throws IOException {
    var lines = new ArrayList<String>();
    for (String line : Files.readAllLines(PICKS)) {
      if (line.startsWith("  ")) {
        continue;
      }
      lines.add(line);
      var words = line.split(" ", 3);
      switch (words[0]) {
        case "" -> {
          levels.clear();
          picker = newPicker();
          tables = 1_000;
        }
        case "level" -> levels.put(Integer.parseInt(words[1]), tables(words[2]));
        case "pick" -> lines.add("  " + pick(words.length > 1 ? Long.parseLong(words[2]) : NOW_MS));
        default -> assertThat(line).startsWith("#");
      }
    }
    String picked = String.join("\n", lines) + "\n";

    if (Boolean.getBoolean("ringhold.rewrite")) {
      Files.writeString(PICKS, picked);
    }
    assertThat(PICKS).as("what is written, against what is picked").hasContent(picked);
  }

  private static CompactionPicker newPicker() {
    return new CompactionPicker(4, 100, 40);
  }

  /// Returns the tables of a line, of which the first is the newest.
  private List<Table> tables(String words) {
    return TABLE
        .matcher(words)
        .results()
        .map(table ->
            ClosedTables.of(
                tables--,
                table.group("first"),
                table.group("last"),
                number(table, "bytes", 10),
                number(table, "tombstones", 0),
                number(table, "due", Long.MAX_VALUE)))
        .toList();
  }

  private static long number(MatchResult table, String group, long otherwise) {
    return table.group(group) == null ? otherwise : Long.parseLong(table.group(group));
  }

  private String pick(long nowMs) {
    var version =
        Version.of(
            IntStream.range(0, Version.LEVELS)
                .mapToObj(level -> levels.getOrDefault(level, List.of()))
                .toList());
    return describe(
        picker.pick(
            version, entry -> entry.copyOfKey()[0] >= 'a', nowMs, Long.MAX_VALUE, () -> false));
  }

  private String describe(@Nullable Compaction compaction) {
    if (compaction == null) {
      return "nothing";
    }
    var inputs = compaction.inputs().toList();
    var byLevel =
        levels.entrySet().stream()
            .filter(level -> level.getValue().stream().anyMatch(inputs::contains))
            .map(level ->
                "level %d %s"
                    .formatted(
                        level.getKey(), names(level.getValue().stream().filter(inputs::contains))));
    var borders =
        compaction.borders().stream()
            .map(border -> " " + text(border.key()) + (border.isStrict() ? "" : "?"))
            .collect(Collectors.joining());
    return (compaction.onlyMoves() ? "move " : "merge ")
        + byLevel.collect(Collectors.joining(", "))
        + (borders.isEmpty() ? "" : "; cut before" + borders);
  }

  private static String names(Stream<Table> tables) {
    return tables
        .map(table -> text(table.info().firstKey()) + "-" + text(table.info().lastKey()))
        .collect(Collectors.joining(" "));
  }

  private static String text(byte[] key) {
    return new String(key, US_ASCII);
  }
}
