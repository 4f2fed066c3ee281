package io.ringhold.cli.data;

import io.ringhold.cli.csv.Cell;
import io.ringhold.cli.csv.CsvOutput;
import io.ringhold.client.SqlResult;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes the result pages of an SQL query as one CSV or TSV table.
final class SqlCsv {
  private final Console console;
  private final char separator;
  private @Nullable CsvOutput table;
  private boolean hadIntegerKey;

  SqlCsv(Console console, char separator) {
    this.console = console;
    this.separator = separator;
  }

  void write(SqlResult page) throws IOException {
    List<String> columns = page.columns();
    if (table == null) {
      table = new CsvOutput(console.out(), separator, columns);
    }
    for (List<@Nullable Object> row : page.rows()) {
      table.write(
          IntStream.range(0, row.size()).mapToObj(i -> cell(columns.get(i), row.get(i))).toList());
    }
  }

  private String cell(String column, @Nullable Object value) {
    boolean isKey = column.equalsIgnoreCase("key");
    if (isKey && value instanceof Long && !hadIntegerKey) {
      hadIntegerKey = true;
      console.say(
          "kv: some keys are integers, which kv load would store as text; kv export keeps their bytes");
    }
    return switch (value) {
      case null -> "";
      case byte[] bytes -> Cell.ofBytes(bytes);
      case String text when isKey || column.equalsIgnoreCase("value") ->
          Cell.ofBytes(Utf8.bytes(text));
      case String text -> Cell.ofMember(new Json.Text(text));
      default -> value.toString();
    };
  }
}
