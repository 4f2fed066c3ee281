package io.ringhold.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tokenizes SQL text for JSqlParser, which knows the keywords of many dialects. Here every word
/// that is not one of ours is put in quotes. So `default`, `user` or `size` can be names, and no
/// input reaches the rest of that grammar.
final class Tokenizer {
  /// The private-use character that replaces a dot in a quoted name, which the parser would split.
  static final char DOT_IN_NAME = 0xe000;

  /// The literal that stands in for `'\'` after ESCAPE, since the parser must see no backslash.
  static final String BACKSLASH = "'backslash'";

  private static final int CHARACTERS_MAX = 64 * 1024;
  private static final int DEPTH_MAX = 10;
  private static final Pattern TOKEN =
      Pattern.compile(
          """
          (?<space> [\\s\\h\\x{feff}]+ | --[^\\n]* | ;(?=(?:[\\s\\h]++|--[^\\n]*+)*+\\z) )
          | (?<text> (?:'[^']*+')++ )
          | [xX]'(?:\\p{XDigit}{2})*+'
          | "[^"\\\\\\r\\n]++"(?!")
          | (?<word> [\\p{L}_][\\p{L}\\d_]* )
          | \\d++(?:\\.\\d++)?+(?:[eE][-+]?\\d++)?+(?![\\p{L}_])
          | \\?(?!\\d)
          | <= | >= | <> | != | \\|\\| | [-+*/%=<>(),.]
          """,
          Pattern.COMMENTS);
  private static final Pattern KEYWORD =
      Pattern.compile(
          "SELECT|DISTINCT|AS|FROM|WHERE|GROUP|BY|HAVING|ORDER|ASC|DESC|LIMIT|INSERT|UPSERT|INTO|VALUES|UPDATE|SET|DELETE|AND|OR|NOT|IN|IS|NULL|LIKE|BETWEEN|TRUE|FALSE|EXPLAIN");

  private Tokenizer() {}

  static List<String> of(String statement) {
    if (statement.length() > CHARACTERS_MAX) {
      throw SqlException.limit(
          "a statement can have at most %d characters. Store large values with put"
              .formatted(CHARACTERS_MAX));
    }
    List<String> tokens = new ArrayList<>();
    Matcher token = TOKEN.matcher(statement);
    int depth = 0;
    int parameters = 0;
    String previous = "";
    for (int at = 0; at < statement.length(); at = token.end()) {
      if (!token.region(at, statement.length()).lookingAt()) {
        throw unexpected(statement, at);
      }
      String text = token.group();
      depth += text.equals("(") ? 1 : text.equals(")") ? -1 : 0;
      if (depth > DEPTH_MAX) {
        throw SqlException.limit("parentheses can be nested %d deep at most".formatted(DEPTH_MAX));
      }
      if (token.group("text") != null && endsWithEscape(tokens)) {
        tokens.set(tokens.size() - 1, "ESCAPE");
        text = text.equals("'\\'") ? BACKSLASH : text;
      }
      if (token.group("space") == null) {
        requireNoAll(previous, text, tokens);
        previous = text;
      }
      if (token.group("word") != null) {
        tokens.add(word(text, tokens));
      } else if (token.group("text") != null && text.contains("\\")) {
        // A backslash escapes a quote in some dialects, so the parser must not see it.
        tokens.add("x'" + HexFormat.of().formatHex(unquoted(text).getBytes(UTF_8)) + "'");
      } else if (text.equals("?")) {
        // Numbered here, because clauses are not translated in the order of the text.
        tokens.add("?" + ++parameters);
      } else if (text.startsWith("\"")) {
        tokens.add(text.replace('.', DOT_IN_NAME));
      } else if (token.group("space") == null) {
        tokens.add(text.equals("!=") ? "<>" : text);
      }
    }
    return tokens;
  }

  /// Whether the tokens end with an operand and ESCAPE, which is then a keyword and not a name.
  private static boolean endsWithEscape(List<String> tokens) {
    return tokens.size() > 1
        && tokens.getLast().equalsIgnoreCase("\"escape\"")
        && endsOperand(tokens.get(tokens.size() - 2));
  }

  private static boolean endsOperand(String token) {
    return token.matches("(?s).*['\")\\d]|NULL|TRUE|FALSE");
  }

  /// Refuses `SELECT ALL x` and `SUM(ALL -x)`, which would otherwise read a member named `all`.
  private static void requireNoAll(String previous, String next, List<String> tokens) {
    if (previous.equalsIgnoreCase("ALL")
        && next.matches("(?s)[-+'\"\\p{L}_].*")
        && !KEYWORD.matcher(next.toUpperCase(Locale.ROOT)).matches()
        && String.join(" ", tokens.subList(Math.max(0, tokens.size() - 3), tokens.size() - 1))
            .matches("(?s).*(SELECT|\" \\()")) {
      throw SqlException.invalid(
          "ALL is not supported: leave it out. A member of that name needs double quotes here");
    }
  }

  /// Returns a name as a statement must write it: in double quotes, unless it is a plain word.
  static String name(String name) {
    String quoted = '"' + name + '"';
    try {
      return of(name).equals(List.of(quoted)) ? name : quoted;
    } catch (SqlException _) {
      return quoted;
    }
  }

  static String unquoted(String literal) {
    return literal.substring(1, literal.length() - 1).replace("''", "'");
  }

  private static String word(String word, List<String> before) {
    String upper = word.toUpperCase(Locale.ROOT);
    String refusal =
        switch (upper) {
          case "JOIN", "UNION", "INTERSECT", "EXCEPT" ->
              upper
                  + " is not supported: a statement reads one keyspace. Run a statement for each, and combine the results in your program";
          case "OFFSET" -> "OFFSET is not supported. Continue with WHERE key > 'the last key'";
          case "CASE" ->
              "CASE is not supported. COALESCE replaces NULL, and a comparison counts as 1 or 0";
          case "ISNULL", "NOTNULL" ->
              !before.isEmpty() && endsOperand(before.getLast())
                  ? upper + " is not supported. Write IS NULL or IS NOT NULL"
                  : null;
          case "CURRENT_DATE", "CURRENT_TIME", "CURRENT_TIMESTAMP" ->
              before.isEmpty() || !before.getLast().equals(".")
                  ? upper
                      + " is not supported. NOW() gives the milliseconds since 1970. A member of that name needs double quotes"
                  : null;
          case "SELECT" ->
              before.isEmpty() || before.equals(List.of("EXPLAIN"))
                  ? null
                  : "subqueries are not supported. Run the inner SELECT first, and put its result into IN (...)";
          default -> null;
        };
    if (refusal != null) {
      throw SqlException.invalid(refusal);
    }
    return KEYWORD.matcher(upper).matches() ? upper : '"' + word + '"';
  }

  private static SqlException unexpected(String statement, int at) {
    return SqlException.invalid(
        switch (statement.charAt(at)) {
          case ';' -> "send one statement at a time: there is more after the semicolon";
          case '\'' -> "the quote at character %d is not closed".formatted(at + 1);
          case '"' ->
              "the name at character %d is not closed, is empty, or contains a double quote, a backslash or a line break"
                  .formatted(at + 1);
          case '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' ->
              "the number at character %d runs into a word. Write a number like 1000, 1.5 or 1e3, and a name that begins with a digit in double quotes"
                  .formatted(at + 1);
          case '?', '$', ':', '@' ->
              "character %d, '%s', has no meaning here. A parameter is a ? without a name or number, and a text needs single quotes"
                  .formatted(at + 1, statement.charAt(at));
          default ->
              "character %d, '%s', has no meaning here"
                  .formatted(at + 1, Character.toString(statement.codePointAt(at)));
        });
  }
}
