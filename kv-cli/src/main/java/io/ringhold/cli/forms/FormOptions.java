package io.ringhold.cli.forms;

import io.ringhold.cli.records.EncodingOption;
import io.ringhold.cli.records.InputFile;
import io.ringhold.cli.records.InputText;
import io.ringhold.cli.records.JsonFile;
import io.ringhold.cli.records.JsonFile.Maps;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.console.Failure;
import java.time.InstantSource;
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
      names = "--rows",
      paramLabel = "PATH",
      description = "JSON: the member that has the array of rows, such as data or hits.hits.")
  private @Nullable String rowsPath;

  @Mixin private final TableOptions table = new TableOptions();
  @Mixin private final LossOptions losses = new LossOptions();
  @Mixin private final EncodingOption encoding = new EncodingOption();

  public InputText text(InputFile file) throws MalformedException {
    return encoding.text(file);
  }

  public Source open(InputText text, InstantSource clock, Notices notices)
      throws MalformedException {
    var rows = new RowMapper(key == null ? null : KeyTemplate.of(key), value, losses, notices);
    String form = format.toLowerCase(Locale.ROOT);
    boolean isTable =
        switch (form) {
          case "" -> table.implyTable() || !text.beginsLikeJson();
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
      String separators = form.equals("tsv") ? "\t" : ",;\t|";
      Header header = table.header(text, separators, rows.keyColumns(), notices);
      return new TableSource(text, header, table, rows, losses, clock, notices);
    }
    if (table.areGiven()) {
      throw Failure.usage(
          "--separator, --quoting, --columns, --header-line, --repeated-header, --text and --decimal are for CSV and TSV, and this file is read as JSON");
    }
    JsonFile file = json(text, form.equals("map"), rows).withOneValueInEachItem();
    return new JsonSource(file, rows, losses, clock, notices);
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
}
