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
  private static final Pattern FORMULA = Pattern.compile("[\t\r]|\\s*+[-=+@－＝＋＠]");
  private static final Pattern BYTES = Pattern.compile("x'[0-9a-f]++'");

  /// A longer cell is not parsed as JSON: no value can hold it, and its tree could fill the memory.
  private static final int JSON_CHARS_MAX = 2 << 20;

  private Cell() {}

  /// Converts a CSV cell to a JSON value of the type that it looks like. `007` stays text.
  public static Json member(String cell) {
    return typed(cell) instanceof Json typed && !isHash(cell) ? typed : new Json.Text(text(cell));
  }

  /// Whether the cell is six or more characters of digits around one `e`, like `12e4567`. That is
  /// far more often a hash than a number, which programs write with a point or a signed exponent.
  public static boolean isHash(String cell) {
    return HASH.matcher(cell).matches();
  }

  public static boolean spansLines(String cell) {
    return cell.indexOf('\n') >= 0 || cell.indexOf('\r') >= 0;
  }

  public static String text(String cell) {
    return isGuarded(cell) ? cell.substring(1) : cell;
  }

  /// Returns the key or value that [#ofBytes] writes as this cell. Plain text becomes UTF-8.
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

  /// Formats a key or a whole value as a cell: as text, or like `x'ff'` if it is not UTF-8. Text
  /// that would be misread, such as a formula, gets an apostrophe first. `12` needs none here.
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

  /// Decodes a hex cell like `x'ff'`. Returns null for any other cell, and also if the bytes are
  /// valid UTF-8: `kv` never writes those in hex, so `x'41'` in another program's file stays text.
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
      boolean mayBeJson = cell.equals("null") || cell.startsWith("{") || cell.startsWith("[");
      return mayBeJson && cell.length() <= JSON_CHARS_MAX ? Json.parse(cell) : null;
    } catch (Json.SyntaxException _) {
      return null;
    }
  }
}
