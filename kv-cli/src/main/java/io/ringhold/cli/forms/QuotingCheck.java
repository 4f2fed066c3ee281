package io.ringhold.cli.forms;

import io.ringhold.cli.csv.BackslashEscapes;
import io.ringhold.cli.csv.Cell;
import io.ringhold.cli.csv.CsvInput;
import io.ringhold.cli.records.MalformedException;
import java.util.List;
import java.util.regex.Pattern;

/// Refuses a row that was read with the quotes of RFC 4180, if it could as well come from a program
/// that does not quote. Two stray quotes would otherwise turn all rows between them into one cell.
final class QuotingCheck {
  private final Header header;
  private final CsvInput table;
  private final String separator;

  /// Databases write tabs and bars without quoting. With commas and semicolons it is the rule.
  private final boolean isOftenUnquoted;

  /// `kv export` quotes more cells than it has to, and escapes nothing with backslashes.
  private final boolean mayBeExport;

  QuotingCheck(Header header, CsvInput table) {
    this.header = header;
    this.table = table;
    separator = String.valueOf(header.separator());
    isOftenUnquoted = !",;".contains(separator);
    mayBeExport = header.mayBeExport();
  }

  /// Checks the row that the table has read last.
  void check(List<String> cells) throws MalformedException {
    for (int column = 0; column < cells.size(); column++) {
      String cell = cells.get(column);
      if (!table.isQuoted(column)) {
        checkEscapes(cell);
        checkSpaces(cell, column);
      } else if (Cell.spansLines(cell)) {
        checkLines(cell, cells);
      } else if (isOftenUnquoted && !mayBeExport) {
        checkQuoted(cell);
      }
    }
  }

  private void checkEscapes(String cell) throws MalformedException {
    if (header.separator() == '\t' && BackslashEscapes.mayBeIn(cell) && !mayBeExport) {
      throw new MalformedException(
          "%s may have backslash escapes; give --quoting backslash if PostgreSQL or mysql wrote the file, or else --quoting csv or --quoting none"
              .formatted(Names.quoted(cell)));
    }
  }

  private void checkSpaces(String cell, int column) throws MalformedException {
    if (header.separator() == '\t'
        && table.line() > header.line()
        && table.isStripped(column)
        && !cell.isEmpty()) {
      throw new MalformedException(
          "the spaces around %s may be part of its text; give --quoting csv to drop them, or else --quoting none, or --quoting backslash if PostgreSQL or mysql wrote the file"
              .formatted(Names.quoted(cell)));
    }
  }

  private void checkQuoted(String cell) throws MalformedException {
    if (!cell.contains(separator) && !cell.contains("\"")) {
      throw ambiguous("the quotes around %s may be part of its text".formatted(Names.quoted(cell)));
    }
  }

  private void checkLines(String cell, List<String> cells) throws MalformedException {
    if (mayBeExport && table.isQuoted(0) && !Cell.spansLines(cells.getFirst())) {
      return; // This is how kv marks a row of several lines.
    }
    List<String> lines =
        String.join(separator, cells).lines().filter(line -> !line.isEmpty()).toList();
    if ((isOftenUnquoted && !mayBeExport && cell.contains(separator))
        || (lines.size() > 1 && lines.stream().allMatch(this::isWholeRow))) {
      throw ambiguous(
          "the quote before %s joins %d lines that may be rows of their own"
              .formatted(Names.quoted(cell.lines().findFirst().orElse("")), lines.size()));
    }
  }

  private boolean isWholeRow(String line) {
    try {
      var _ = header.named(List.of(line.split(Pattern.quote(separator), -1)));
      return true;
    } catch (MalformedException _) {
      return false;
    }
  }

  private static MalformedException ambiguous(String what) {
    return new MalformedException(
        what
            + "; give --quoting csv if quotes enclose cells, --quoting backslash if PostgreSQL or mysql wrote the file, or --quoting none if quotes are ordinary characters");
  }
}
