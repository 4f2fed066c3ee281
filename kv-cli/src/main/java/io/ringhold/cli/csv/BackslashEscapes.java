package io.ringhold.cli.csv;

import io.ringhold.cli.records.MalformedException;

/// Decodes the escapes that PostgreSQL's `COPY` and `mysql --batch` write into a cell.
public final class BackslashEscapes {
  private static final String NULL = "\\N";
  private static final String LETTERS = "\\tnrbfv0";
  private static final String MEANINGS = "\\\t\n\r\b\f\013\0";

  private BackslashEscapes() {}

  /// Whether the cell has backslashes, and each of them begins an escape.
  public static boolean mayBeIn(String cell) {
    int at = cell.indexOf('\\');
    if (at < 0) {
      return false;
    }
    while (at >= 0 && meaning(cell, at) >= 0) {
      at = cell.indexOf('\\', at + 2);
    }
    return at < 0 || cell.equals(NULL);
  }

  /// Returns the text of a cell. NULL becomes the empty cell, which stands for a missing value.
  static String decode(String cell) throws MalformedException {
    if (cell.equals(NULL)) {
      return "";
    }
    var text = new StringBuilder();
    int from = 0;
    for (int at = cell.indexOf('\\'); at >= 0; at = cell.indexOf('\\', from)) {
      int meaning = meaning(cell, at);
      if (meaning < 0) {
        throw new MalformedException(
            "a backslash is not followed by one of \\ t n r b f v 0; give --quoting none if backslashes are ordinary characters");
      }
      text.append(cell, from, at).append((char) meaning);
      from = at + 2;
    }
    return text.append(cell, from, cell.length()).toString();
  }

  /// Returns the character that the escape at this index stands for, or -1 if there is none.
  private static int meaning(String cell, int backslash) {
    int letter = backslash + 1 < cell.length() ? LETTERS.indexOf(cell.charAt(backslash + 1)) : -1;
    return letter < 0 ? -1 : MEANINGS.charAt(letter);
  }
}
