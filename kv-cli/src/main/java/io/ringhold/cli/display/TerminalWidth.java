package io.ringhold.cli.display;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.tooling.console.Console;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/// Fits rows into the width of a terminal.
public final class TerminalWidth {
  public static final int UNLIMITED = Integer.MAX_VALUE;
  private static final int CELL_MIN = 12;
  private static final int GAP = 2;

  private TerminalWidth() {}

  /// Returns the width of stdout in columns, or [#UNLIMITED] if it is unknown or not a terminal.
  public static int of(Console console) {
    if (!console.outIsTerminal()) {
      return UNLIMITED;
    }
    String columns =
        console.environment().get("COLUMNS") instanceof String set ? set : askTerminal();
    return columns.matches("[1-9]\\d{0,4}") ? Integer.parseInt(columns) : UNLIMITED;
  }

  /// Returns the column count that `stty size` prints, or "" on a failure. JLine is not asked,
  /// because a second JLine terminal would take over the signal handlers of `kv shell`.
  private static String askTerminal() {
    var stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"));
    try (var answer = stty.start().getInputStream()) {
      return new String(answer.readAllBytes(), UTF_8).strip().replaceFirst("^\\d+ ", "");
    } catch (IOException _) {
      return "";
    }
  }

  /// Truncates the widest columns so that a [Table] of the rows fits `width`, but none to fewer
  /// than 12 characters. A table of one column is not truncated, since it can wrap harmlessly.
  public static List<List<String>> fit(List<List<String>> rows, int width) {
    int[] widths =
        IntStream.range(0, rows.getFirst().size())
            .map(i -> rows.stream().mapToInt(row -> row.get(i).length()).max().orElse(0))
            .sorted()
            .toArray();
    int left = width - GAP * (widths.length - 1);
    for (int i = 0; i < widths.length && widths.length > 1; i++) {
      int share = Math.max(CELL_MIN, left / (widths.length - i));
      if (widths[i] > share) {
        return rows.stream()
            .map(row -> row.stream().map(cell -> cut(cell, share)).toList())
            .toList();
      }
      left -= widths[i];
    }
    return rows;
  }

  private static String cut(String cell, int width) {
    if (cell.length() <= width) {
      return cell;
    }
    return cell.substring(0, width - (Character.isLowSurrogate(cell.charAt(width - 1)) ? 2 : 1))
        + "…";
  }
}
