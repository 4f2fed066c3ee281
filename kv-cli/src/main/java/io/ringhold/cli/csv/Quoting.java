package io.ringhold.cli.csv;

import io.ringhold.tooling.console.Failure;
import java.util.Locale;

/// How a table writes cells that contain its separator or a line end.
public enum Quoting {
  /// In double quotes, as in RFC 4180.
  CSV,

  /// With backslash escapes, as in the text format of PostgreSQL's `COPY` and in `mysql --batch`.
  BACKSLASH,

  /// Not at all: quotes and backslashes are ordinary characters.
  NONE;

  public static Quoting of(String option) {
    return switch (option.toLowerCase(Locale.ROOT)) {
      case "csv" -> CSV;
      case "backslash" -> BACKSLASH;
      case "none" -> NONE;
      default ->
          throw Failure.usage("--quoting takes csv, backslash or none, not '" + option + "'");
    };
  }
}
