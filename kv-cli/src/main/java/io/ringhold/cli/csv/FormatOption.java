package io.ringhold.cli.csv;

import io.ringhold.tooling.console.Failure;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--format csv|tsv` option of the commands that can write a table.
public final class FormatOption {
  @Option(
      names = "--format",
      paramLabel = "csv|tsv",
      description = "Write a table with a header, for spreadsheets and for load.")
  private @Nullable String format;

  /// Returns the cell separator of the chosen format, or null if no table was asked for.
  public @Nullable Character separator() {
    if (format == null) {
      return null;
    }
    return switch (format.toLowerCase(Locale.ROOT)) {
      case "csv" -> ',';
      case "tsv" -> '\t';
      default ->
          throw Failure.usage(
              "--format takes csv or tsv, not '" + format + "'; leave it out for the usual output");
    };
  }
}
