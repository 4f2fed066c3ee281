package io.ringhold.cli.forms;

import io.ringhold.cli.csv.Cell;
import io.ringhold.cli.csv.CsvInput;
import io.ringhold.cli.csv.Quoting;
import io.ringhold.cli.records.InputText.Head;
import io.ringhold.cli.records.MalformedException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Detects the header of a CSV or TSV file. It is the first row that has the columns of the key,
/// which also tells the separator and where a title ends.
///
/// @param separators the characters to try as the separator
record HeaderSearch(Head head, String separators, Quoting quoting) {
  private static final int ROWS_SEARCHED = 30;

  Header find(List<String> keyColumns, Notices notices) throws MalformedException {
    List<Header> rows = rows(ROWS_SEARCHED);
    Header header = first(rows, keyColumns, ROWS_SEARCHED);
    for (Header above : rows) {
      if (above.separator() == header.separator() && above.line() < header.line()) {
        boolean hasRowsOfItsOwn =
            above.hasAll(keyColumns)
                && rows.stream()
                    .anyMatch(row -> row.line() > above.line() && row.line() < header.line());
        if (hasRowsOfItsOwn || mayBeData(above, header)) {
          throw new MalformedException(
              "the header is in line %d, and line %d above it could be data; make the header the first line, or give --header-line %1$d to skip what is above it"
                  .formatted(header.line(), above.line()));
        }
        notices.add(
            "the header is in line %d; what is above it is skipped".formatted(header.line()));
      }
    }
    return header.checked();
  }

  /// Whether a row above the header has too many cells for a title.
  private static boolean mayBeData(Header above, Header header) {
    return (above.line() == header.line() - 1 && above.width() >= header.width())
        || (above.names().size() == header.names().size()
            && above.width() > Math.max(1, header.width() / 2));
  }

  Header inLine(long line, List<String> keyColumns) throws MalformedException {
    List<Header> rows = rows(line).stream().filter(row -> row.line() == line).toList();
    return first(rows, keyColumns, line).checked();
  }

  Header given(List<String> columns) throws MalformedException {
    List<String> names = columns.stream().map(String::strip).toList();
    List<Header> rows = rows(ROWS_SEARCHED);
    long first = rows.stream().mapToLong(Header::line).min().orElse(0);
    List<Header> fitting =
        rows.stream()
            .filter(row -> row.line() == first && row.names().size() == names.size())
            .toList();
    if (separators.length() > 1 && names.size() > 1 && fitting.size() != 1) {
      throw new MalformedException(
          head.isCut() && rows.isEmpty()
              ? "its first row has more than 65,536 characters, so the separator is not clear; name it in --separator"
              : "%s separator gives its first row the %d cells of --columns; name it in --separator"
                  .formatted(fitting.isEmpty() ? "no common" : "more than one", names.size()));
    }
    char separator = fitting.isEmpty() ? separators.charAt(0) : fitting.getFirst().separator();
    return new Header(separator, 0, names, /* hasQuotes= */ false).checked();
  }

  private Header first(List<Header> rows, List<String> keyColumns, long searched)
      throws MalformedException {
    // A title can be the name of a column too, but has only one cell.
    return rows.stream()
        .filter(row -> row.hasAll(keyColumns))
        .min(Comparator.comparing((Header row) -> row.width() == 1).thenComparingLong(Header::line))
        .orElseThrow(() -> missing(rows, keyColumns, searched));
  }

  /// Returns header candidates: the non-empty ones among the first `count` rows. They are parsed
  /// once with each separator.
  private List<Header> rows(long count) {
    var rows = new ArrayList<Header>();
    separators
        .chars()
        .forEach(separator -> {
          var table = new CsvInput(new StringReader(head.text()), (char) separator, quoting);
          try {
            for (long i = 0; i < count && table.next() instanceof List<String> cells; i++) {
              rows.add(
                  new Header(
                      (char) separator,
                      table.line(),
                      cells.stream().map(cell -> Cell.text(cell.strip())).toList(),
                      IntStream.range(0, cells.size())
                          .anyMatch(at -> table.isQuoted(at) && !Cell.spansLines(cells.get(at)))));
            }
          } catch (MalformedException _) {
            // The separator is wrong, or the head ends inside a cell. A real error is met again
            // later.
          }
        });
    return rows.stream().filter(row -> row.width() > 0).toList();
  }

  private MalformedException missing(List<Header> rows, List<String> keyColumns, long searched) {
    String text = head.text();
    if (text.lines()
        .limit(ROWS_SEARCHED)
        .anyMatch(line -> line.strip().matches("[\\[{]+(\\s*\".*)?"))) {
      return new MalformedException(
          "it begins with %s, which is not JSON; remove what is around the JSON"
              .formatted(Names.quoted(text.strip().lines().findFirst().orElse(""))));
    }
    List<String> widest =
        rows.stream()
            .max(Comparator.comparingLong(Header::width))
            .map(Header::names)
            .orElse(List.of());
    if (head.isCut() && widest.size() <= 1 && text.lines().count() < searched) {
      return new MalformedException(
          "it is not JSON, and no header that names the column %s ends within its first 65,536 characters; shorten the header, or remove it and give --columns"
              .formatted(Names.list(keyColumns)));
    }
    return new MalformedException(
        "it is not JSON, and no header names the column %s (found: %s); %s"
            .formatted(
                Names.list(keyColumns),
                Names.list(widest),
                widest.size() > 1
                    ? "name the column with the key in --key, or all columns in --columns if there is no header"
                    : "if it is a table, check its quotes and give --separator and --key"));
  }
}
