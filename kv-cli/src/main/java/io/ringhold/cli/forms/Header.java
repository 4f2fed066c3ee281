package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The column names of a CSV or TSV file, and its separator.
///
/// @param line 0 if the file has no header
/// @param hasQuotes whether a name is in quotes, which shows that the file's writer quotes cells
record Header(char separator, long line, List<String> names, boolean hasQuotes) {
  private static final List<String> OF_EXPORT = List.of("key", "value", "expires_at_ms");

  /// Whether this is the header that `kv export` writes without `--columns`.
  boolean isExport() {
    return names.equals(OF_EXPORT) && mayBeExport();
  }

  /// Whether `kv export` can have written this header, with or without `--columns`.
  boolean mayBeExport() {
    return line == 1
        && (separator == ',' || separator == '\t')
        && names.getFirst().equals("key")
        && (!RecordForm.isHeader(names) || names.equals(OF_EXPORT));
  }

  boolean hasAll(List<String> columns) {
    return columns.stream().allMatch(this::has);
  }

  private boolean has(String column) {
    return names.stream()
        .anyMatch(name ->
            name.equalsIgnoreCase(column)
                || (column.equals("key") && name.equalsIgnoreCase("key_base64")));
  }

  long width() {
    return names.stream().filter(name -> !name.isEmpty()).count();
  }

  Header checked() throws MalformedException {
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
