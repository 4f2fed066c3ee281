package io.ringhold.cli.csv;

import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts between CSV cells and keys or values. Whatever it writes is read back as the same.
///
/// CSV has no types, and spreadsheets run what begins like a formula. Both have one remedy: an
/// apostrophe before a text that would be taken for something else. Any other apostrophe is part of
/// its text.
public final class Cell {
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*+)(\\.\\d++)?([eE][+-]?\\d++)?");
  private static final Pattern HASH = Pattern.compile("(?=.{6})\\d++[eE]\\d++");
  private static final Pattern FORMULA = Pattern.compile("[\t\r]|\\s*+[-=+@]");
  private static final Pattern BYTES = Pattern.compile("x'[0-9a-f]++'");

  private Cell() {}

  /// Converts a CSV cell to a JSON value of the type that it looks like. `007` stays text.
  public static Json member(String cell) {
    return typed(cell) instanceof Json typed && !isHash(cell) ? typed : new Json.Text(text(cell));
  }

  /// Whether the cell is like `12e4567`. That is a valid number, but far more often hexadecimal
  /// text: programs write such a number with a point or with a sign in its exponent.
  public static boolean isHash(String cell) {
    return HASH.matcher(cell).matches();
  }

  public static String text(String cell) {
    return isGuarded(cell) ? cell.substring(1) : cell;
  }

  /// Converts a cell to the bytes of a key or of a whole value.
  public static byte[] bytes(String cell) {
    return binary(cell) instanceof byte[] bytes ? bytes : Utf8.bytes(text(cell));
  }

  public static String ofMember(Json member) {
    if (member instanceof Json.Text(var text)) {
      return isMistakable(text) || isGuarded(text) ? "'" + text : text;
    }
    String json = member.toString();
    return isHash(json) ? json.replaceFirst("[eE]", "$0+") : json;
  }

  /// Formats a key or a whole value as a cell. These have no type, so `12` needs no apostrophe.
  public static String ofBytes(byte[] bytes) {
    String text = Utf8.text(bytes);
    if (text == null) {
      return "x'" + HexFormat.of().formatHex(bytes) + "'";
    }
    boolean isFormula = FORMULA.matcher(text).lookingAt() && !NUMBER.matcher(text).matches();
    return isFormula || binary(text) != null || isGuarded(text) ? "'" + text : text;
  }

  private static boolean isGuarded(String cell) {
    return cell.startsWith("'") && isMistakable(cell.replaceFirst("^'++", ""));
  }

  private static boolean isMistakable(String text) {
    return text.isEmpty()
        || FORMULA.matcher(text).lookingAt()
        || typed(text) != null
        || binary(text) != null;
  }

  /// Decodes a cell like `x'ff'`, or returns null. Only bytes that are not text are written that
  /// way, so `x'41'` in another program's file stays text.
  private static byte @Nullable [] binary(String cell) {
    if (cell.length() % 2 == 0 || !BYTES.matcher(cell).matches()) {
      return null;
    }
    byte[] bytes = HexFormat.of().parseHex(cell, 2, cell.length() - 1);
    return Utf8.text(bytes) == null ? bytes : null;
  }

  private static @Nullable Json typed(String cell) {
    if (NUMBER.matcher(cell).matches()) {
      return new Json.Numeral(cell);
    }
    // Spreadsheets write TRUE, and Python writes True.
    if (cell.equalsIgnoreCase("true") || cell.equalsIgnoreCase("false")) {
      return new Json.Flag(Boolean.parseBoolean(cell));
    }
    try {
      return cell.equals("null") || cell.startsWith("{") || cell.startsWith("[")
          ? Json.parse(cell)
          : null;
    } catch (Json.SyntaxException _) {
      return null;
    }
  }
}
