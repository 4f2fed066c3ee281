package io.ringhold.cli.forms;

import io.ringhold.cli.csv.Cell;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.json.Json;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Infers the JSON type of each CSV cell for `kv load`, and warns where SQL would miss a number.
///
/// Each cell's type is inferred alone. A type for the whole column would need a second pass, or
/// depend on which rows come first.
final class ColumnTypes {
  private static final Pattern FORMATTED_NUMBER =
      Pattern.compile(
          "[-−(]?(\\p{Sc}\\h?-?\\d[\\d.,]*+|\\d[\\d.]*+(,\\d[\\d.,]*+|\\h\\d{3}([.,]\\d+)?|\\h?[%\\p{Sc}]))\\)?");
  private static final Pattern THOUSANDS_OR_FRACTION = Pattern.compile("-?[1-9]\\d{0,2}\\.\\d{3}");
  private static final Pattern CODE_OR_NUMBER = Pattern.compile("\\d++[eE]\\d++");

  private final Set<String> texts = new HashSet<>();
  private final Set<String> withNumbers = new HashSet<>();
  private final Map<String, String> firstTexts = new HashMap<>();
  private final Set<String> toldMixed = new HashSet<>();
  private final Set<String> toldAmbiguous = new HashSet<>();
  private final Notices notices;
  private final @Nullable DecimalMark mark;
  private final boolean mayGroupWithPoints;

  /// @param texts the columns that `--text` names, whose cells are always stored as strings
  /// @param mark the decimal mark; null if the user has not named it
  ColumnTypes(Header header, List<String> texts, @Nullable DecimalMark mark, Notices notices)
      throws MalformedException {
    this.notices = notices;
    this.mark = mark;
    // Spreadsheets separate cells with semicolons in countries that have a decimal comma.
    mayGroupWithPoints = mark == null && header.separator() == ';';
    for (String text : texts) {
      this.texts.add(Names.require(header.names(), text.strip(), "--text"));
    }
  }

  boolean isText(String column) {
    return texts.contains(column);
  }

  Json member(long line, String column, String cell) {
    if (isText(column)) {
      return new Json.Text(Cell.text(cell));
    }
    Json member = typed(cell);
    if (member instanceof Json.Numeral) {
      withNumbers.add(column);
      if (!toldAmbiguous.contains(column) && otherMeaning(cell) instanceof String meaning) {
        toldAmbiguous.add(column);
        notices.add(
            "column %s has %s in line %d, which is read as %s"
                .formatted(Names.quoted(column), Names.quoted(cell), line, meaning));
      }
    } else if (member instanceof Json.Text && !firstTexts.containsKey(column)) {
      firstTexts.put(
          column,
          "%s in line %d is kept as text; %s".formatted(Names.quoted(cell), line, remedy(cell)));
      if (FORMATTED_NUMBER.matcher(cell).matches() || isNumberWithSomeMark(cell)) {
        withNumbers.add(column);
      }
    }
    if (withNumbers.contains(column) && firstTexts.containsKey(column) && toldMixed.add(column)) {
      notices.add(
          "column %s has numbers, but %s, or make all of it text with --text"
              .formatted(Names.quoted(column), firstTexts.get(column)));
    }
    return member;
  }

  private Json typed(String cell) {
    Json plain = Cell.member(cell);
    if (mark == null || Cell.isHash(cell)) {
      return plain;
    }
    if (mark.read(cell) instanceof Json.Numeral number) {
      return number;
    }
    return plain instanceof Json.Numeral ? new Json.Text(cell) : plain;
  }

  private @Nullable String otherMeaning(String number) {
    if (mayGroupWithPoints && THOUSANDS_OR_FRACTION.matcher(number).matches()) {
      return "a fraction; give --decimal comma if its point groups thousands, or else --decimal point";
    }
    return CODE_OR_NUMBER.matcher(number).matches()
        ? "a number with an exponent; if it is a code, make the column text with --text"
        : null;
  }

  private static boolean isNumberWithSomeMark(String cell) {
    return DecimalMark.POINT.read(cell) != null || DecimalMark.COMMA.read(cell) != null;
  }

  private String remedy(String text) {
    if (mark == DecimalMark.COMMA) {
      return "write numbers like -1234,5";
    }
    return mark == null && isNumberWithSomeMark(text) && !Cell.isHash(text)
        ? "give --decimal comma for 1.234,5 or --decimal point for 1,234.5"
        : "write numbers like -1234.5";
  }
}
