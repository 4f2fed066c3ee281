package io.ringhold.cli.forms;

import io.ringhold.cli.csv.Cell;
import io.ringhold.cli.csv.CsvInput;
import io.ringhold.cli.records.MalformedException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Detects the header of a CSV or TSV file. It is the first row that has the columns of the key,
/// which also tells the separator and where a title ends.
///
/// @param line 0 if the file has none
record Header(char separator, long line, List<String> names) {
  private static final int ROWS_SEARCHED = 30;

  static Header find(String head, String separators, List<String> keyColumns, Notices notices)
      throws MalformedException {
    List<Header> rows = rows(head, separators);
    // A title can be the name of a column too, but has only one cell.
    Header header =
        rows.stream()
            .filter(row -> keyColumns.stream().allMatch(row::has))
            .min(
                Comparator.comparing((Header row) -> row.width() == 1)
                    .thenComparingLong(Header::line))
            .orElseThrow(() -> missing(head, rows, keyColumns));
    for (Header above : rows) {
      if (above.separator == header.separator && above.line < header.line) {
        boolean hasRowsOfItsOwn =
            keyColumns.stream().allMatch(above::has)
                && rows.stream().anyMatch(row -> row.line > above.line && row.line < header.line);
        if (hasRowsOfItsOwn || (above.line == header.line - 1 && above.width() >= header.width())) {
          throw new MalformedException(
              "the header is in line %d, and the line above it could be data; make the header the first line"
                  .formatted(header.line));
        }
        notices.add("the header is in line %d; what is above it is skipped".formatted(header.line));
      }
    }
    return header.checked();
  }

  static Header given(String head, String separators, List<String> columns)
      throws MalformedException {
    List<String> names = columns.stream().map(String::strip).toList();
    List<Header> rows = rows(head, separators);
    long first = rows.stream().mapToLong(Header::line).min().orElse(0);
    List<Header> fitting =
        rows.stream().filter(row -> row.line == first && row.names.size() == names.size()).toList();
    if (separators.length() > 1 && names.size() > 1 && fitting.size() != 1) {
      throw new MalformedException(
          "%s separator gives its first row the %d cells of --columns; name it in --separator"
              .formatted(fitting.isEmpty() ? "no common" : "more than one", names.size()));
    }
    return new Header(
            fitting.isEmpty() ? separators.charAt(0) : fitting.getFirst().separator, 0, names)
        .checked();
  }

  /// Returns header candidates: the non-empty ones among the first 30 rows of `head`, the start of
  /// the file. They are parsed once with each character of `separators`.
  private static List<Header> rows(String head, String separators) {
    var rows = new ArrayList<Header>();
    separators
        .chars()
        .forEach(separator -> {
          var table = new CsvInput(new StringReader(head), (char) separator);
          try {
            for (int i = 0; i < ROWS_SEARCHED && table.next() instanceof List<String> cells; i++) {
              rows.add(
                  new Header(
                      (char) separator,
                      table.line(),
                      cells.stream().map(cell -> Cell.text(cell.strip())).toList()));
            }
          } catch (MalformedException _) {
            // The separator is wrong, or the head ends inside a cell. A real error is met again
            // later.
          }
        });
    return rows.stream().filter(row -> row.width() > 0).toList();
  }

  private static MalformedException missing(
      String head, List<Header> rows, List<String> keyColumns) {
    if (head.lines()
        .limit(ROWS_SEARCHED)
        .anyMatch(line -> line.strip().matches("[\\[{]+(\\s*\".*)?"))) {
      return new MalformedException(
          "it begins with %s, which is not JSON; remove what is around the JSON"
              .formatted(Names.quoted(head.strip().lines().findFirst().orElse(""))));
    }
    List<String> widest =
        rows.stream()
            .max(Comparator.comparingLong(Header::width))
            .map(Header::names)
            .orElse(List.of());
    return new MalformedException(
        "it is not JSON, and no header names the column %s (found: %s); %s"
            .formatted(
                Names.list(keyColumns),
                Names.list(widest),
                widest.size() > 1
                    ? "name the column with the key in --key, or all columns in --columns if there is no header"
                    : "if it is a table, check its quotes and give --separator and --key"));
  }

  private boolean has(String column) {
    return names.stream()
        .anyMatch(name ->
            name.equalsIgnoreCase(column)
                || (column.equals("key") && name.equalsIgnoreCase("key_base64")));
  }

  private long width() {
    return names.stream().filter(name -> !name.isEmpty()).count();
  }

  private Header checked() throws MalformedException {
    var seen = new HashSet<String>();
    for (String name : names) {
      if (!name.isEmpty() && !seen.add(name)) {
        throw new MalformedException(
            "two columns are named " + Names.quoted(name) + "; rename one");
      }
    }
    return this;
  }

  Map<String, String> named(List<String> cells) throws MalformedException {
    var named = new LinkedHashMap<String, String>();
    for (int i = 0; i < Math.max(cells.size(), names.size()); i++) {
      String name = i < names.size() ? names.get(i) : "";
      if (i >= cells.size() && !name.isEmpty()) {
        throw new MalformedException(
            "the row that begins with %s ends before the column %s; complete it, or remove it if it is not data"
                .formatted(Names.quoted(cells.getFirst()), Names.quoted(name)));
      }
      if (!name.isEmpty()) {
        named.put(name, cells.get(i));
      } else if (i < cells.size() && !cells.get(i).isEmpty()) {
        throw new MalformedException(
            "cell %d, %s, has no name in the header; give it one, or put quotes around a cell that has the separator in it"
                .formatted(i + 1, Names.quoted(cells.get(i))));
      }
    }
    return named;
  }
}
