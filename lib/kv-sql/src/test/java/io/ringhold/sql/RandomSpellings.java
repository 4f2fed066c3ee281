package io.ringhold.sql;

import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Statements that vary in how they are written, on the table `t`. Its columns `a`, `b` and `price`
/// hold integers, and `x` and `y` hold numbers in some rows and texts in others. Many of them are
/// errors. They avoid the differences from SQLite that the manual lists, or spell them out for it.
record RandomSpellings(Random random) {
  /// @param sqlite the same statement, with our rule for mixed types written out
  record Pair(String ours, String sqlite) {
    Pair(String both) {
      this(both, both);
    }

    Pair in(String template) {
      return new Pair(template.replace("$", ours), template.replace("$", sqlite));
    }

    Pair join(String between, Pair other) {
      return new Pair(ours + between + other.ours, sqlite + between + other.sqlite);
    }
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String some(int most, String between, Supplier<String> one) {
    return Stream.generate(one)
        .limit(1 + random.nextInt(most))
        .collect(Collectors.joining(between));
  }

  private String spelled(String name) {
    String cased = any(name, name, name.toUpperCase(Locale.ROOT));
    return any(cased, cased, '"' + cased + '"');
  }

  private String member() {
    return spelled(any("a", "b", "price"));
  }

  /// Aliases hide members, each other and the key, and every clause uses them.
  Pair names() {
    boolean groups = random.nextBoolean();
    String first = any("a", "b", "price", "n", "n", "key");
    String second = any("a", "b", "price", "m", "m", "n");
    Supplier<String> name = () -> spelled(any(first, second, first, second, "a", "price"));
    Supplier<String> term =
        () ->
            any("$", "$", "$", "($)", "+$", "-$", "$ % 3", "1", "(2)", "+1", "'a'", "1.0", "TRUE")
                .replace("$", name.get());
    String columns =
        any("$", "$", "$ / 4", "-$", "$ % 3").replace("$", member())
            + alias(first)
            + ", "
            + (groups ? any("COUNT(*)", "SUM($)", "MAX($)") : any("$", "$ * 2", "t.key"))
                .replace("$", member())
            + alias(second);
    Pair having = groups ? having(name.get()) : new Pair("");
    return having.in(
        "SELECT %s%s FROM t%s%s$ ORDER BY %s%s, 1, 2"
            .formatted(
                groups ? "" : any("", "", "DISTINCT "),
                columns,
                any("", "", " WHERE " + name.get() + " % 2 = 0"),
                groups ? " GROUP BY " + some(2, ", ", term) : "",
                term.get(),
                any("", " DESC")));
  }

  /// The name can be that of the key, so a text may be compared with a number.
  private Pair having(String name) {
    String bound = any("2", "2", "'k4'");
    return random.nextInt(4) == 0
        ? new Pair(name + " > " + bound, compared(name, ">", bound)).in(" HAVING $")
        : new Pair(name).in(any("", " HAVING SUM($) > 9", " HAVING $ % 2"));
  }

  private String alias(String name) {
    return any(" AS ", " as ", " ") + any(spelled(name), spelled(name), "'" + name + "'");
  }

  /// Operators follow each other without parentheses, between all kinds of literals and spaces.
  Pair spellings() {
    String expression = operand();
    for (int left = random.nextInt(4); left > 0; left--) {
      String next = operation();
      // A double and a decimal round other quotients differently: to SQLite, 2e0 / 6 * 6 is 2.
      boolean dividesFraction = expression.contains("2e0") && next.startsWith("/");
      expression += any(" ", " ", " ", "", "\n", " -- or\n") + (dividesFraction ? "/ 2" : next);
    }
    String statement =
        any(
            "SELECT $ FROM t ORDER BY key",
            "SELECT $ FROM t ORDER BY key",
            "select key from t where $ order by key;",
            "SELECT SUM($) FROM t",
            "SELECT key FROM t ORDER BY $, key");
    return new Pair(statement.replace("$", expression));
  }

  private String operand() {
    String rare =
        any(
            "0x10",
            "1_0",
            "1.",
            ".5",
            "2e0",
            "007",
            "[a]",
            "`a`",
            "\"a\" \"b\"",
            "1 'a'",
            "t.a",
            "CURRENT_DATE",
            "/* - */ 1",
            "ALL a",
            "DISTINCT a",
            "CAST(a AS INT)",
            "MAX(a, b)",
            "~a");
    return any("", "", "", "", "", "", "-", "- -", "+", "NOT ", "not ", "NOT NOT ")
        + (random.nextInt(15) == 0
            ? rare
            : any(
                member(),
                member(),
                "0",
                "1",
                "2",
                "null",
                "True",
                "FALSE",
                "(a)",
                "coalesce(b, 1)"));
  }

  private String operation() {
    String rare =
        any(
            "== $",
            "<< $",
            "& $",
            "IS $",
            "IS NOT $",
            "ISNULL",
            "NOTNULL",
            "NOT NULL",
            "IN ()",
            "IS DISTINCT FROM $",
            "COLLATE BINARY",
            "-> $",
            "GLOB $",
            "LIKE '7'",
            "NOT LIKE '%'",
            "LIKE '%' ESCAPE '!'");
    String common =
        any(
            "+ $",
            "- $",
            "* $",
            "/ $",
            "= $",
            "<> $",
            "!= $",
            "< $",
            ">= $",
            "AND $",
            "or $",
            "IS NULL",
            "is not null",
            "IN (1, $)",
            "NOT IN (1, $)",
            "BETWEEN 1 AND $",
            "NOT BETWEEN $ AND 3");
    return (random.nextInt(10) == 0 ? rare : common).replace("$", operand());
  }

  /// Numbers meet texts in comparisons, groups, sorts and writes.
  Pair types() {
    Pair condition = condition(2);
    return condition.in(
        any(
            "SELECT $ FROM t ORDER BY key",
            "SELECT x, y FROM t WHERE $ ORDER BY x DESC, y, key",
            "SELECT x, COUNT(*), MIN(y), MAX(y) FROM t WHERE $ GROUP BY x ORDER BY 1",
            "SELECT DISTINCT COALESCE(x, y) FROM t WHERE $ ORDER BY 1",
            "UPDATE t SET x = y, y = x WHERE $",
            "DELETE FROM t WHERE $"));
  }

  private Pair condition(int depth) {
    String left = any("x", "y", "a");
    String one = mixed();
    String other = mixed();
    String operator = any("=", "<>", "!=", "<", ">=");
    return switch (random.nextInt(depth == 0 ? 4 : 7)) {
      case 0 -> new Pair(left + operator + one, compared(left, operator, one));
      case 1 ->
          new Pair(
              "%s NOT IN (%s, %s)".formatted(left, one, other),
              "NOT (%s OR %s)".formatted(compared(left, "=", one), compared(left, "=", other)));
      case 2 ->
          new Pair(
              "%s BETWEEN %s AND %s".formatted(left, one, other),
              "(%s AND %s)".formatted(compared(left, ">=", one), compared(left, "<=", other)));
      case 3 -> new Pair("NOT " + left, compared(left, "=", "0"));
      case 4 -> condition(depth - 1).in(any("NOT ($)", "($) IS NULL", "($) = FALSE")).in("($)");
      default -> condition(depth - 1).join(any(" AND ", " OR "), condition(depth - 1));
    };
  }

  private String mixed() {
    return any("x", "y", "1", "1.0", "2.5", "'1'", "''", "'true'", "TRUE", "NULL");
  }

  private static String compared(String left, String operator, String right) {
    return "IIF((TYPEOF(%1$s) = 'text') = (TYPEOF(%3$s) = 'text'), %1$s %2$s %3$s, NULL)"
        .formatted(left, operator, right);
  }

  /// Returns a statement that fills the table anew, with an UPSERT for us and a REPLACE for SQLite.
  Pair rows() {
    Supplier<String> number = () -> any("NULL", "0", "1", "2", "3", "6", "14");
    Supplier<String> either = () -> any("NULL", "0", "1", "1.0", "2.5", "'1'", "''", "'true'");
    String rows =
        Stream.of("k1", "k2", "k3", "k4", "k5", "k6", "k7", "k8")
            .map(key ->
                "('%s', %s, %s, %s, %s, %s)"
                    .formatted(
                        key, number.get(), number.get(), number.get(), either.get(), either.get()))
            .collect(Collectors.joining(", "));
    return new Pair("UPSERT", "REPLACE").in("$ INTO t (key, a, b, price, x, y) VALUES " + rows);
  }
}
