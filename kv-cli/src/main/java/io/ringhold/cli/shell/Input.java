package io.ringhold.cli.shell;

import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits `kv shell` input into words, and tells whether it is SQL and whether it is complete.
final class Input {
  private static final Pattern SQL =
      Pattern.compile(
          "(?i)\\s*(\\\\watch\\s+)?(select|insert|upsert|update|explain|delete(?=\\s+(from|--)(\\s|$)|\\s*$))\\b");
  private static final Pattern QUOTED_OR_COMMENT = Pattern.compile("'[^']*'|\"[^\"]*\"|--.*");

  private static final Pattern JSON_STRING =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"(?=\\s|$)");

  /// When a word in double quotes is read as a JSON string.
  enum Escapes {
    /// A quoted word is unescaped as JSON only if it has `\"` inside, so Windows paths stay intact.
    IF_NEEDED,
    /// Quoted words after the key are always unescaped as JSON; the key follows [#IF_NEEDED].
    AFTER_THE_KEY
  }

  private Input() {}

  static boolean isSql(String input) {
    return SQL.matcher(input).lookingAt();
  }

  /// Whether the input is complete: a command ends with its line, and SQL with a semicolon.
  static boolean isComplete(String input) {
    return !isSql(input) || QUOTED_OR_COMMENT.matcher(input).replaceAll("").matches("[^'\"]*;\\s*");
  }

  /// Splits a line into words, and removes the quotes. A word that begins with `{` or `[` keeps its
  /// spaces and quotes up to the closing bracket, so JSON can be typed as it is.
  static List<String> words(String line, Escapes escapes) {
    List<String> words = new ArrayList<>();
    Matcher string = JSON_STRING.matcher(line);
    for (int at = 0; at < line.length(); at++) {
      char first = line.charAt(at);
      if (string.region(at, line.length()).lookingAt()
          && string.group().contains("\\")
          && ((escapes == Escapes.AFTER_THE_KEY && words.size() > 1)
              || !endsWord(line, line.indexOf('"', at + 1)))) {
        words.add(unescaped(string.group(), at));
        at = string.end();
      } else if (first == '\'' || first == '"') {
        int end = line.indexOf(first, at + 1);
        if (end < 0) {
          throw Failure.usage("the quote at character %d is not closed".formatted(at + 1));
        }
        if (!endsWord(line, end)) {
          throw Failure.usage("put the whole word at character %d in quotes".formatted(at + 1));
        }
        words.add(line.substring(at + 1, end));
        at = end;
      } else if (!Character.isWhitespace(first)) {
        int end = first == '{' || first == '[' ? closingBracket(line, at) : at;
        while (end < line.length() && !Character.isWhitespace(line.charAt(end))) {
          end++;
        }
        words.add(line.substring(at, end));
        at = end;
      }
    }
    return words;
  }

  private static boolean endsWord(String line, int at) {
    return at + 1 == line.length() || Character.isWhitespace(line.charAt(at + 1));
  }

  private static String unescaped(String quoted, int at) {
    try {
      return ((Json.Text) Json.parse(quoted)).text();
    } catch (Json.SyntaxException _) {
      throw Failure.usage(
          "the word at character %d is not a JSON string; write a backslash twice, or use single quotes"
              .formatted(at + 1));
    }
  }

  private static int closingBracket(String line, int opening) {
    int depth = 0;
    boolean inString = false;
    for (int at = opening; at < line.length(); at++) {
      switch (line.charAt(at)) {
        case '\\' -> at++;
        case '"' -> inString = !inString;
        case '{', '[' -> depth += inString ? 0 : 1;
        case '}', ']' -> depth -= inString ? 0 : 1;
        default -> {}
      }
      if (depth == 0) {
        return at;
      }
    }
    throw Failure.usage(
        "the bracket at character %d is not closed; if you mean that, put the word in quotes"
            .formatted(opening + 1));
  }
}
