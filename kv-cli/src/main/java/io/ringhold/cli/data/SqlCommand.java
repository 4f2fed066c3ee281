package io.ringhold.cli.data;

import io.ringhold.cli.csv.FormatOption;
import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.display.Table;
import io.ringhold.cli.display.Width;
import io.ringhold.cli.options.Connection;
import io.ringhold.client.KvException;
import io.ringhold.client.SqlResult;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "sql",
    header = "Runs an SQL statement.",
    description = {
      "A keyspace is a table. Its columns are key, value, version, expires_at, and the members of",
      "JSON values. A change is atomic for each row, not for the whole statement.",
      "  kv sql \"SELECT section, COUNT(*) FROM default GROUP BY section\""
    })
public final class SqlCommand implements Callable<Integer> {
  private final Console console;
  private boolean hasCut;

  @Parameters(
      paramLabel = "STATEMENT",
      description = "SELECT, INSERT, UPSERT, UPDATE, DELETE or EXPLAIN.")
  private String statement = "";

  @Option(names = "--wide", description = "Do not cut cells to the width of the terminal.")
  private boolean wide;

  @Mixin private final FormatOption format = new FormatOption();
  @Mixin private final Connection connection;

  public SqlCommand(Console console) {
    this.console = console;
    connection = new Connection(console);
  }

  @Override
  public Integer call() throws IOException {
    SqlCsv csv =
        format.separator() instanceof Character separator ? new SqlCsv(console, separator) : null;
    if (csv != null && connection.json()) {
      throw Failure.usage("give either --format or --json");
    }
    long changed = 0;
    long read = 0;
    long rows = 0;
    SqlResult page = null;
    try (var client = connection.open();
        var _ =
            Interruption.then(() ->
                console.say("kv: interrupted; rows that the statement has changed stay changed"))) {
      do {
        page = client.sqlExact(statement, page == null ? "" : page.cursor());
        changed += page.changed();
        read += page.read();
        rows += page.rows().size();
        if (csv != null && !page.columns().isEmpty()) {
          csv.write(page);
        } else if (!page.rows().isEmpty()) {
          print(page);
        }
        if (page.rows().isEmpty() && !page.isComplete() && !connection.json()) {
          console.say(
              "sql: %s rows read, %s changed".formatted(Units.count(read), Units.count(changed)));
        }
      } while (!page.isComplete());
    } catch (KvException e) {
      if (changed > 0) {
        throw Failure.of(
            ExitCode.INDETERMINATE,
            "the statement failed after it had changed at least %s rows, which stay changed: %s"
                .formatted(Units.count(changed), e.getMessage()));
      }
      throw e.reason().equals("INVALID_SQL") ? Failure.usage(String.valueOf(e.getMessage())) : e;
    }
    if (page.columns().isEmpty()) {
      console.line(
          connection.json()
              ? Json.object().with("changed", changed).toString()
              : "OK, changed " + rows(changed));
    } else if (csv == null && !connection.json()) {
      String cut = hasCut ? "; cells with … are cut: select one column, or use kv sql --wide" : "";
      console.line("(%s; %s read%s)".formatted(rows(rows), Units.count(read), cut));
    }
    return ExitCode.OK;
  }

  private static String rows(long count) {
    return Units.count(count) + (count == 1 ? " row" : " rows");
  }

  private void print(SqlResult page) {
    if (connection.json()) {
      for (List<@Nullable Object> row : page.rows()) {
        console.line(
            IntStream.range(0, row.size())
                .mapToObj(i -> new Json.Text(page.columns().get(i)) + ":" + json(row.get(i)))
                .collect(Collectors.joining(",", "{", "}")));
      }
    } else {
      var whole = new ArrayList<>(List.of(page.columns()));
      for (List<@Nullable Object> row : page.rows()) {
        whole.add(IntStream.range(0, row.size()).mapToObj(i -> text(row.get(i))).toList());
      }
      List<List<String>> lines = wide ? whole : Width.fit(whole, Width.of(console));
      hasCut |= !lines.equals(whole);
      var table = new Table(lines.getFirst().toArray(String[]::new));
      lines.stream().skip(1).forEach(line -> table.line(line.toArray()));
      table.printTo(console);
    }
  }

  private static String json(@Nullable Object value) {
    return switch (value) {
      case String text -> new Json.Text(text).toString();
      case byte[] bytes ->
          Json.object().with("base64", Base64.getEncoder().encodeToString(bytes)).toString();
      case null, default -> String.valueOf(value).replaceAll("[\r\n]", "");
    };
  }

  private static String text(@Nullable Object value) {
    return value == null
        ? "NULL"
        : Utf8.visible(value instanceof byte[] bytes ? bytes : Utf8.bytes(value.toString()));
  }
}
