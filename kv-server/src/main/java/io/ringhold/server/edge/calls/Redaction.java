package io.ringhold.server.edge.calls;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replaces the values in a statement or URL by `?`, for the list of slow and failed requests.
public final class Redaction {
  /// The list shows only the beginning, so the rest of a long statement need not be searched.
  private static final int STATEMENT_CHARS_MAX = 4_096;

  /// This matches names too, so that a digit or a quote in one begins no literal. The statement may
  /// be malformed, so a quote need not be closed.
  private static final Pattern NAME_OR_LITERAL =
      Pattern.compile(
          "(?<name>\"[^\"]*+\"|[\\p{L}_][\\p{L}\\d_]*+)|(?:'[^']*+'?)++|\\d[\\w.]*+|(?:--|\").*");

  private static final Pattern UNLISTED_PARAMETER =
      Pattern.compile("([?&](?!(?:keyspace|key|prefix|from|to)=)[^=&]*+=)[^&]*+");

  private Redaction() {}

  public static String ofStatement(String statement) {
    return NAME_OR_LITERAL
        .matcher(statement.substring(0, Math.min(statement.length(), STATEMENT_CHARS_MAX)))
        .replaceAll(
            match -> match.group("name") == null ? "?" : Matcher.quoteReplacement(match.group()));
  }

  /// Keeps the path, and the parameters that name keys.
  public static String ofUrl(String url) {
    return UNLISTED_PARAMETER.matcher(url).replaceAll("$1?");
  }
}
