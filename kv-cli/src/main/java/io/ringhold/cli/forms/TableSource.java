package io.ringhold.cli.forms;

import io.ringhold.cli.csv.Cell;
import io.ringhold.cli.csv.CsvInput;
import io.ringhold.cli.forms.TableOptions.RepeatedHeader;
import io.ringhold.cli.records.InputText;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.cli.records.RecordForm.Parsed;
import io.ringhold.tooling.json.Json;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the records for `kv load` from a CSV or TSV file.
final class TableSource implements Source {
  private static final Pattern TOTAL = Pattern.compile("(?i)(grand )?(totals?|sum):?");

  private final InputText text;
  private final CsvInput table;
  private final Header header;
  private final RowMapper rows;
  private final ColumnTypes types;
  private final InstantSource clock;
  private final Notices notices;
  private final LossOptions losses;
  private final RepeatedHeader repeatedHeader;
  private final boolean hasRecords;

  /// Null if the user or the header says how the file quotes.
  private final @Nullable QuotingCheck quoting;

  TableSource(
      InputText text,
      Header header,
      TableOptions options,
      RowMapper rows,
      LossOptions losses,
      InstantSource clock,
      Notices notices)
      throws MalformedException {
    this.text = text;
    this.header = header;
    this.rows = rows;
    this.losses = losses;
    this.clock = clock;
    this.notices = notices;
    types = options.types(header, notices);
    repeatedHeader = options.repeatedHeader();
    table = new CsvInput(text, header.separator(), options.quoting());
    boolean isQuotingKnown = options.namesQuoting() || header.hasQuotes() || header.isExport();
    quoting = isQuotingKnown ? null : new QuotingCheck(header, table);
    List<String> names =
        header.names().stream()
            .filter(name -> !name.isEmpty())
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList();
    hasRecords = rows.fitsRecords() && RecordForm.isHeader(names);
    if (hasRecords && names.contains("version")) {
      notices.add("the column version is not stored; each key gets a new version");
    }
    // Either a value beside unknown columns, or only keys, whose values an object would replace.
    if (!rows.isAskedFor() && RecordForm.hasValue(names) != RecordForm.hasOnlyOurs(names)) {
      throw new MalformedException(
          "it has the columns %s, so the value is not clear; --value COLUMN stores one column, and --key key stores all as an object"
              .formatted(Names.list(header.names())));
    }
  }

  @Override
  public long line() {
    return table.line();
  }

  @Override
  public @Nullable List<Parsed> next() throws MalformedException {
    text.beginRecord();
    List<String> cells = table.next();
    if (cells == null) {
      return null;
    }
    if (quoting != null && line() >= header.line()) {
      quoting.check(cells);
    }
    if (text.hasEndedWithinLine() && header.isExport()) {
      losses.partial("the line has no line end, which kv export always writes, so it is cut off");
    }
    if (line() <= header.line() || cells.stream().allMatch(String::isEmpty)) {
      return List.of();
    }
    if (cells.equals(header.names()) && skipsRepeatedHeader()) {
      notices.add("header", "line %d repeats the header and is skipped".formatted(line()));
      return List.of();
    }
    if (!hasRecords && TOTAL.matcher(cells.getFirst()).matches()) {
      notices.add(
          "total",
          "line %d looks like a row of totals, and is read like any other".formatted(line()));
    }
    return List.of(hasRecords ? record(header.named(cells)) : row(header.named(cells)));
  }

  private boolean skipsRepeatedHeader() throws MalformedException {
    return switch (repeatedHeader) {
      case SKIP -> true;
      case KEEP -> false;
      case NOT_GIVEN -> {
        // In a list of words or pairs, a row can well be equal to the header.
        if (header.width() <= 2 && line() > 1) {
          throw new MalformedException(
              "it is equal to the header; give --repeated-header keep if it is data, or --repeated-header skip");
        }
        yield true;
      }
    };
  }

  private Parsed record(Map<String, String> cells) throws MalformedException {
    Json.Struct record = Json.object();
    cells.forEach((column, cell) -> {
      String name = column.toLowerCase(Locale.ROOT);
      switch (name) {
        case "key", "value" -> RecordForm.with(record, name, Cell.bytes(cell));
        case "key_base64", "value_base64" -> record.with(name, Cell.text(cell));
        default -> {
          if (!cell.isEmpty()) {
            record.with(name, Cell.member(cell));
          }
        }
      }
    });
    return rows.renamed(RecordParser.parse(record, clock.instant()).getFirst());
  }

  /// Whether an empty cell is an empty string: it must be quoted and in a `--text` column.
  /// Elsewhere `""` is a missing value, because some programs quote every cell.
  private boolean isEmptyText(String column) {
    return types.isText(column) && table.isQuoted(header.names().indexOf(column));
  }

  private Parsed row(Map<String, String> cells) throws MalformedException {
    Json.Struct row = Json.object();
    for (var named : cells.entrySet()) {
      String column = named.getKey();
      String cell = named.getValue();
      if (!cell.isEmpty() || isEmptyText(column)) {
        row.with(
            column,
            rows.isMember(column) ? types.member(line(), column, cell) : new Json.Text(cell));
      }
    }
    return rows.parse(
        line(), cells.keySet(), row, name -> Cell.bytes(cells.getOrDefault(name, "")));
  }
}
