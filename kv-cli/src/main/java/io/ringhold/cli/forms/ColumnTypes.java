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

/// Infers the JSON type of each CSV cell for `kv load`, and refuses a number with two meanings. It
/// warns where SQL would miss a number.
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
  private final Notices notices;
  private final @Nullable DecimalMark mark;
  private final boolean mayGroupWithPoints;

  /// In a table of `kv export`, `1e5` is a number and `1,5` is a text.
  private final boolean mayBeExport;

  /// @param texts the columns that `--text` names, whose cells are always stored as strings
  /// @param mark the decimal mark; null if the user has not named it
  ColumnTypes(Header header, List<String> texts, @Nullable DecimalMark mark, Notices notices)
      throws MalformedException {
    this.notices = notices;
    this.mark = mark;
    // Spreadsheets separate cells with semicolons in countries that have a decimal comma.
    mayGroupWithPoints = mark == null && header.separator() == ';';
    mayBeExport = header.mayBeExport();
    for (String text : texts) {
      this.texts.add(Names.require(header.names(), text.strip(), "--text"));
    }
  }

  boolean isText(String column) {
    return texts.contains(column);
  }

  Json member(long line, String column, String cell) throws MalformedException {
    if (isText(column)) {
      return new Json.Text(Cell.text(cell));
    }
    Json member = typed(cell);
    if (ambiguity(cell, member) instanceof String ambiguity) {
      throw new MalformedException(
          "column %s has %s, which %s, or make the column text with --text"
              .formatted(Names.quoted(column), Names.quoted(cell), ambiguity));
    }
    if (member instanceof Json.Numeral) {
      withNumbers.add(column);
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

  /// Says why a cell may not mean the member that it was read as, and what to do. Null if it does.
  private @Nullable String ambiguity(String cell, Json member) {
    if (cell.isEmpty() || !(cell.charAt(0) == '-' || Character.isDigit(cell.charAt(0)))) {
      return null;
    }
    if (mark != null) {
      return member instanceof Json.Text && !Cell.isHash(cell) && isNumberWithSomeMark(cell)
          ? "is a number only with the other decimal mark; correct it or --decimal"
          : null;
    }
    if (mayGroupWithPoints && THOUSANDS_OR_FRACTION.matcher(cell).matches()) {
      return "can have thousands or a fraction; give --decimal comma if its point groups thousands, --decimal point if not";
    }
    if (mayBeExport) {
      return null;
    }
    if (member instanceof Json.Numeral && CODE_OR_NUMBER.matcher(cell).matches()) {
      return "can be a code or a number with an exponent; give --decimal point for a number";
    }
    return cell.contains(",") && isNumberWithSomeMark(cell)
        ? "can be a number; give --decimal comma for 1.234,5, --decimal point for 1,234.5"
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
