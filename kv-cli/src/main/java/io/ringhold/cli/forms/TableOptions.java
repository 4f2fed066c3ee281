package io.ringhold.cli.forms;

import io.ringhold.cli.csv.Quoting;
import io.ringhold.cli.records.InputText;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.console.Failure;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that tell `kv load` how to parse a CSV or TSV file.
final class TableOptions {
  /// What a row stands for that is equal to the header.
  enum RepeatedHeader {
    SKIP,
    KEEP,
    NOT_GIVEN
  }

  @Option(
      names = "--separator",
      paramLabel = "CHAR",
      description = "Tables: what is between cells (default: comma, semicolon, tab or |).")
  private @Nullable String separator;

  @Option(
      names = "--quoting",
      paramLabel = "STYLE",
      description = "Tables: csv, backslash (the text of PostgreSQL and mysql) or none.")
  private @Nullable String quoting;

  @Option(
      names = "--columns",
      paramLabel = "NAME,...",
      hideParamSyntax = true,
      split = ",",
      description = "Tables: the names of the columns, if the file has no header.")
  private List<String> columns = List.of();

  @Option(
      names = "--header-line",
      paramLabel = "N",
      description = "Tables: the line of the header. What is above it is skipped.")
  private @Nullable Long headerLine;

  @Option(
      names = "--repeated-header",
      paramLabel = "skip|keep",
      description = "Tables: what to do with a row that is equal to the header.")
  private @Nullable String repeatedHeader;

  @Option(
      names = "--text",
      paramLabel = "NAME,...",
      hideParamSyntax = true,
      split = ",",
      description = "Tables: columns that are text even where a cell looks like a number.")
  private List<String> texts = List.of();

  @Option(
      names = "--decimal",
      paramLabel = "MARK",
      description = "Tables: comma for numbers like 1.234,5, or point for 1,234.5.")
  private @Nullable String decimal;

  /// Whether the options say that the file is a table, whatever it begins with.
  boolean implyTable() {
    return separator != null || quoting != null || headerLine != null || !columns.isEmpty();
  }

  boolean areGiven() {
    return implyTable() || repeatedHeader != null || !texts.isEmpty() || decimal != null;
  }

  /// @param separators the characters to try unless `--separator` names one
  Header header(InputText text, String separators, List<String> keyColumns, Notices notices)
      throws MalformedException {
    if (headerLine != null && (headerLine < 1 || !columns.isEmpty())) {
      throw Failure.usage("--header-line takes a line from 1 on, and does not go with --columns");
    }
    var search = new HeaderSearch(text.head(), separators(separators), quoting());
    if (!columns.isEmpty()) {
      return search.given(columns);
    }
    return headerLine == null
        ? search.find(keyColumns, notices)
        : search.inLine(headerLine, keyColumns);
  }

  private String separators(String usual) {
    return switch (separator) {
      case null -> usual;
      case "tab", "\\t" -> "\t";
      case String one when one.length() == 1 && !"\"\r\n".contains(one) -> one;
      default ->
          throw Failure.usage(
              "--separator takes tab, or one character that is no quote and no line end");
    };
  }

  Quoting quoting() {
    return quoting == null ? Quoting.CSV : Quoting.of(quoting);
  }

  boolean namesQuoting() {
    return quoting != null;
  }

  RepeatedHeader repeatedHeader() {
    if (repeatedHeader == null) {
      return RepeatedHeader.NOT_GIVEN;
    }
    return switch (repeatedHeader.toLowerCase(Locale.ROOT)) {
      case "skip" -> RepeatedHeader.SKIP;
      case "keep" -> RepeatedHeader.KEEP;
      default ->
          throw Failure.usage("--repeated-header takes skip or keep, not '" + repeatedHeader + "'");
    };
  }

  ColumnTypes types(Header header, Notices notices) throws MalformedException {
    return new ColumnTypes(
        header, texts, decimal == null ? null : DecimalMark.of(decimal), notices);
  }
}
