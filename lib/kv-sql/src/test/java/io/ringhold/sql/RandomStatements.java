package io.ringhold.sql;

import java.util.Random;

/// Statements on the table `t`, with the texts `section` and `description`, and the numbers `size`
/// and `price`.
record RandomStatements(Random random) {
  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  String word() {
    return any("a", "b", "ab", "A", "é", "it's", "\\", "%", "日本")
        + any("", "/", "a", "b", "_", "\"", "--", "\n\n\n")
        + any("", "1", "2");
  }

  private String literal() {
    return "'" + word().replace("'", "''") + "'";
  }

  private String text() {
    return any(
        "key",
        "key",
        "section",
        "description",
        "section || description",
        "COALESCE(section, 'none')",
        literal());
  }

  private String number(int depth) {
    if (depth == 0 || random.nextBoolean()) {
      return any(
          "size",
          "size",
          "price",
          "- size",
          "LENGTH(" + text() + ")",
          "2.5",
          "(size % 7)",
          "NULL",
          "-3",
          "" + random.nextInt(50));
    }
    // A double and a decimal would round other quotients differently.
    String sum =
        random.nextInt(4) == 0
            ? any(number(depth - 1) + " / " + any("0", "2", "-4", "0.5"), "(size / LENGTH(key))")
            : number(depth - 1) + any(" + ", " - ", " * ") + number(depth - 1);
    return any(sum, "(" + sum + ")");
  }

  private String condition(int depth) {
    String not = any("", "", " NOT");
    String compare = any(" = ", " <> ", " != ", " < ", " <= ", " > ", " >= ");
    return switch (random.nextInt(depth == 0 ? 9 : 18)) {
      case 0 -> text() + compare + text();
      case 1 -> "key" + compare + literal();
      case 2 -> number(2) + compare + number(1);
      case 3 ->
          text() + not + " IN (%s, %s, %s)".formatted(literal(), literal(), any(literal(), "NULL"));
      case 4 -> text() + not + " BETWEEN %s AND %s".formatted(literal(), literal());
      case 5 -> number(1) + not + " BETWEEN %s AND %s".formatted(number(1), number(1));
      case 6 ->
          text()
              + not
              + " LIKE '%s%s%s'%s"
                  .formatted(
                      any("a", "b", "%", "_", "é", "", "a\\", "\\a"),
                      any("%", "_", "b", "/"),
                      any("%", "", "1", "_"),
                      any("", "", " ESCAPE '\\'", " ESCAPE 'é'"));
      case 7 -> any(text(), number(1)) + " IS" + not + " NULL";
      case 8 -> number(0) + not + " IN (1, 2.5, 7)";
      case 9 -> "NOT " + condition(0);
      case 10, 11 -> not + " (" + condition(depth - 1) + ")";
      default -> condition(depth - 1) + any(" AND ", " OR ") + condition(depth - 1);
    };
  }

  private String aggregate() {
    return any(
        "COUNT(*)",
        any("COUNT(", "MIN(", "MAX(") + text() + ")",
        any("SUM(", "AVG(", "MIN(", "MAX(") + number(1) + ")");
  }

  /// A write is refused if a `_` decides about a row in a pattern that has no ESCAPE.
  private static String withEscapes(String condition) {
    return condition.replaceAll("LIKE '[^']*'(?! ESCAPE)", "$0 ESCAPE '!'");
  }

  String next() {
    String where = " WHERE " + condition(3);
    String direction = any("", " ASC", " DESC");
    String limit = any("", " LIMIT " + random.nextInt(20));
    return switch (random.nextInt(10)) {
      case 0 ->
          "SELECT key, section, description, size, price FROM t"
              + where
              + " ORDER BY key"
              + direction
              + limit;
      case 1 ->
          "SELECT key, "
              + number(2)
              + " AS n FROM t"
              + where
              + " ORDER BY n"
              + direction
              + ", key"
              + limit;
      case 2 -> "SELECT " + aggregate() + ", " + aggregate() + " FROM t" + where;
      case 3 ->
          "SELECT section, COUNT(*) n, "
              + aggregate()
              + " FROM t"
              + where
              + " GROUP BY section"
              + any("", " HAVING n > 1", " HAVING MAX(size) > 20")
              + " ORDER BY 2"
              + direction
              + ", section"
              + limit;
      case 4 -> "SELECT DISTINCT " + text() + " FROM t" + where + " ORDER BY 1" + direction + limit;
      case 5 ->
          "UPDATE t SET size = (size + LENGTH(key)) % 50, description = section"
              + withEscapes(where);
      case 6 ->
          "DELETE FROM t WHERE size = "
              + random.nextInt(50)
              + " AND ("
              + withEscapes(condition(1))
              + ")";
      case 7 -> "SELECT " + condition(1) + " FROM t ORDER BY key";
      default ->
          "UPSERT INTO t (key, section, description, size, price) VALUES (%s, %s, %s, %s, %s)"
              .formatted(
                  literal(),
                  any("'games'", "'libs'", "NULL", literal()),
                  literal(),
                  any("NULL", "7", "" + random.nextInt(50)),
                  random.nextInt(100) / 4.0);
    };
  }
}
