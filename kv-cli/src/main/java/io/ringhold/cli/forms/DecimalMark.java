package io.ringhold.cli.forms;

import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The character before the fraction in the numbers of a table. The other one, a space or an
/// apostrophe may then group thousands.
enum DecimalMark {
  POINT('.', ','),
  COMMA(',', '.');

  private final Pattern number;

  DecimalMark(char mark, char grouping) {
    number =
        Pattern.compile(
            "(-?)([1-9]\\d{0,2}(?:[%c'’\\h]\\d{3})++|0|[1-9]\\d*+)([%c]\\d++)?([eE][+-]?\\d++)?"
                .formatted(grouping, mark));
  }

  static DecimalMark of(String option) {
    return switch (option.toLowerCase(Locale.ROOT)) {
      case "point", "." -> POINT;
      case "comma", "," -> COMMA;
      default -> throw Failure.usage("--decimal takes comma or point, not '" + option + "'");
    };
  }

  /// Parses a cell as a number with this decimal mark, or returns null if it is not one.
  Json.@Nullable Numeral read(String cell) {
    Matcher parts = number.matcher(cell);
    return parts.matches()
        ? new Json.Numeral(
            parts.group(1)
                + parts.group(2).replaceAll("\\D", "")
                + cell.substring(parts.end(2)).replace(',', '.'))
        : null;
  }
}
