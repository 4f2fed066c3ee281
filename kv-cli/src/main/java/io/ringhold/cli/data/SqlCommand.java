package io.ringhold.cli.data;

import io.ringhold.cli.csv.FormatOption;
import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.display.Table;
import io.ringhold.cli.display.TerminalWidth;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.SnapshotOption;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.SqlResult;
import io.ringhold.client.SqlSummary;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "sql",
    header = "Runs an SQL statement.",
    description = {
      "A keyspace is a table. Its columns are key, value, version, expires_at, and the members of",
      "JSON values. A statement that changes up to 1,000 rows and 3 MiB is atomic.",
      "Only a SELECT takes --snapshot.",
      "  kv sql \"SELECT section, COUNT(*) FROM default GROUP BY section\"",
      "  kv sql 'SELECT * FROM default WHERE name = ? AND age > ?' --text \"$name\" --number 30"
    })
public final class SqlCommand extends ClientCommand {
  private boolean hasCut;
  private long read;
  private long changed;
  private long rows;

  @Parameters(
      paramLabel = "STATEMENT",
      description = "SELECT, INSERT, UPSERT, UPDATE, DELETE or EXPLAIN.")
  private String statement = "";

  @ArgGroup(multiplicity = "0..*")
  private List<Parameter> parameters = new ArrayList<>();

  static final class Parameter {
    @Option(names = "--text", paramLabel = "TEXT", description = "A text for the next ?.")
    private String text = "";

    @Option(names = "--number", paramLabel = "NUMBER", description = "A number for the next ?.")
    private @Nullable String number;

    Object value() {
      try {
        return number == null ? text : new BigDecimal(number);
      } catch (NumberFormatException _) {
        throw Failure.usage("--number takes a number such as 1000 or -2.5, not '" + number + "'");
      }
    }
  }

  @Option(names = "--wide", description = "Do not cut cells to the width of the terminal.")
  private boolean wide;

  @Mixin private final FormatOption format = new FormatOption();
  @Mixin private final SnapshotOption snapshot = new SnapshotOption();

  public SqlCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws IOException {
    SqlCsv csv =
        format.separator() instanceof Character separator ? new SqlCsv(console, separator) : null;
    if (csv != null && connection.json()) {
      throw Failure.usage("give either --format or --json");
    }
    List<Object> values = parameters.stream().map(Parameter::value).toList();
    SqlSummary summary;
    try (var client = connection.open();
        var _ =
            Interruption.then(() ->
                console.say("kv: interrupted; rows that the statement has changed stay changed"))) {
      summary = execute(client, values, page -> show(page, csv));
    } catch (KvException e) {
      if (changed > 0) {
        throw Failure.of(ExitCode.INDETERMINATE, String.valueOf(e.getMessage()));
      }
      throw e.reason().equals("INVALID_SQL") ? Failure.usage(String.valueOf(e.getMessage())) : e;
    }
    if (summary.columns().isEmpty()) {
      printResult(Json.object().with("changed", changed), "OK, changed " + rows(changed));
    } else if (csv == null && !connection.json()) {
      String cut = hasCut ? "; cells with … are cut: select one column, or use kv sql --wide" : "";
      console.line("(%s; %s read%s)".formatted(rows(rows), Units.count(read), cut));
    }
    summary.notices().forEach(notice -> console.say("kv: " + notice));
    return ExitCode.OK;
  }

  private SqlSummary execute(KvClient client, List<Object> values, Consumer<SqlResult> pages) {
    if (snapshot.isDeclined()) {
      return client.executeWithoutSnapshot(statement, values, pages);
    }
    if (!snapshot.isGiven()) {
      return client.execute(statement, values, pages);
    }
    try {
      return client.executeSnapshot(statement, values, pages);
    } catch (IllegalArgumentException e) {
      throw Failure.usage(String.valueOf(e.getMessage()));
    }
  }

  private void show(SqlResult page, @Nullable SqlCsv csv) {
    changed += page.changed();
    read += page.read();
    rows += page.rows().size();
    if (csv != null && !page.columns().isEmpty()) {
      try {
        csv.write(page);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    } else if (!page.rows().isEmpty()) {
      print(page);
    }
    if (page.rows().isEmpty() && !page.isComplete() && !connection.json()) {
      console.say(
          "sql: %s rows read, %s changed".formatted(Units.count(read), Units.count(changed)));
    }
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
      List<List<String>> lines = wide ? whole : TerminalWidth.fit(whole, TerminalWidth.of(console));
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
