package io.ringhold.cli.forms;

import io.ringhold.cli.records.EncodingOption;
import io.ringhold.cli.records.InputFile;
import io.ringhold.cli.records.InputText;
import io.ringhold.cli.records.JsonFile;
import io.ringhold.cli.records.JsonFile.Maps;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.console.Failure;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that tell `kv load` how to parse its file: format, separator, key column and so on.
public final class FormOptions {
  @Option(
      names = "--key",
      paramLabel = "COLUMN",
      description =
          "The column or member with the key: id, user.id, or a template such as user/{id}.")
  private @Nullable String key;

  @Option(
      names = "--value",
      paramLabel = "COLUMN",
      description = "Store only this column or member (default: the row, as a JSON object).")
  private @Nullable String value;

  @Option(
      names = "--format",
      paramLabel = "FORM",
      description = "json, map, csv or tsv (default: by the content).")
  private String format = "";

  @Option(
      names = "--separator",
      paramLabel = "CHAR",
      description = "Tables: what is between cells (default: comma, semicolon, tab or |).")
  private @Nullable String separator;

  @Option(
      names = "--columns",
      paramLabel = "NAME,...",
      hideParamSyntax = true,
      split = ",",
      description = "Tables: the names of the columns, if the file has no header.")
  private List<String> columns = List.of();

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

  @Option(
      names = "--rows",
      paramLabel = "PATH",
      description = "JSON: the member that has the array of rows, such as data or hits.hits.")
  private @Nullable String rowsPath;

  @Mixin private final EncodingOption encoding = new EncodingOption();

  public Source open(InputFile file, InstantSource clock, Notices notices)
      throws MalformedException {
    var rows = new RowMapper(key == null ? null : KeyTemplate.of(key), value, notices);
    InputText text = encoding.text(file);
    String form = format.toLowerCase(Locale.ROOT);
    boolean isTable =
        switch (form) {
          case "" -> separator != null || !columns.isEmpty() || !text.beginsLikeJson();
          case "csv", "tsv" -> true;
          case "json", "jsonl", "ndjson", "map" -> false;
          default ->
              throw Failure.usage(
                  "--format takes json, map, csv or tsv, not '"
                      + format
                      + "'; exports of etcd and Consul are json");
        };
    if (rowsPath != null && (isTable || form.equals("map"))) {
      throw Failure.usage(
          "--rows is for an array inside JSON, and this file is read as a "
              + (isTable ? "table" : "map"));
    }
    if (isTable) {
      DecimalMark mark = decimal == null ? null : DecimalMark.of(decimal);
      String separators = separators(form);
      Header header =
          columns.isEmpty()
              ? Header.find(text.head(), separators, rows.keyColumns(), notices)
              : Header.given(text.head(), separators, columns);
      return new TableSource(
          text, header, rows, new ColumnTypes(header, texts, mark, notices), clock, notices);
    }
    if (separator != null || !columns.isEmpty() || !texts.isEmpty() || decimal != null) {
      throw Failure.usage(
          "--separator, --columns, --text and --decimal are for CSV and TSV, and this file is read as JSON");
    }
    return new JsonSource(json(text, form.equals("map"), rows), rows, clock, notices);
  }

  private JsonFile json(InputText text, boolean isMap, RowMapper rows) {
    if (rowsPath != null) {
      return JsonFile.ofRowsAt(rowsPath, text);
    }
    if (rows.fitsRecords()) {
      return new JsonFile(text, Set.of("kvs", "entries"), isMap ? Maps.ALWAYS : Maps.IF_EVIDENT);
    }
    if (isMap) {
      throw Failure.usage(
          "a map has no columns: it takes no --value, and --key only as in 'app/{key}'");
    }
    return new JsonFile(text, Set.of(), Maps.NEVER);
  }

  private String separators(String form) {
    return switch (separator) {
      case null -> form.equals("tsv") ? "\t" : ",;\t|";
      case "tab", "\\t" -> "\t";
      case String one when one.length() == 1 && !"\"\r\n".contains(one) -> one;
      default ->
          throw Failure.usage(
              "--separator takes tab, or one character that is no quote and no line end");
    };
  }
}
