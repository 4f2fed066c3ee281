package io.ringhold.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Warns of the likely mistakes that show in an SQL statement itself, whatever its rows contain.
final class StatementNotices {
  private StatementNotices() {}

  /// Returns warnings about a finished statement. `hasRead` says whether it has read any row.
  static List<String> of(Statement statement, boolean hasRead) {
    return switch (statement) {
      case Statement.Insert insert -> ofAssignments(insert.rows().getFirst());
      case Statement.Select select -> hasRead ? List.of() : ofNoRows(select.where());
      case Statement.Update update ->
          hasRead ? ofAssignments(update.assignments()) : ofNoRows(update.where());
      case Statement.Delete(_, var where) -> hasRead ? ofDeletion(where) : ofNoRows(where);
      case Statement.Explain _ -> List.of();
    };
  }

  private static List<String> ofAssignments(Map<Expr, Expr> assignments) {
    List<Expr> targets = new ArrayList<>(assignments.keySet());
    return noticeIf(
        targets.subList(0, targets.indexOf(Expr.Column.VALUE) + 1).stream()
            .anyMatch(Expr.Member.class::isInstance),
        "the column value is the whole value, so the members that are named before it were not stored. For a member of that name, write value.value");
  }

  private static List<String> ofNoRows(Expr where) {
    return noticeIf(
        Expr.parts(where).anyMatch(StatementNotices::comparesKeyWithInteger),
        "no key was found. A number matches only an integer key; kv put and kv load store keys as text, which needs single quotes: key = '5'");
  }

  private static boolean comparesKeyWithInteger(Expr part) {
    return part instanceof Expr.Binary(var operator, var left, Expr.Constant(Value.Int _))
        && operator.isComparison()
        && left == Expr.Column.KEY;
  }

  private static List<String> ofDeletion(Expr where) {
    return noticeIf(
        Expr.parts(where).anyMatch(StatementNotices::hasUnescapedUnderscore),
        "in LIKE, _ matches any character, so this may have deleted more than you meant. For _ itself write LIKE 'a!_%' ESCAPE '!', or use kv del --prefix");
  }

  private static boolean hasUnescapedUnderscore(Expr part) {
    return part instanceof Expr.Like(_, Expr.Constant(Value.Text pattern), var escape)
        && escape.length() == 0
        && IntStream.range(0, pattern.bytes().length())
            .anyMatch(at -> pattern.bytes().at(at) == '_');
  }

  private static List<String> noticeIf(boolean applies, String notice) {
    return applies ? List.of(notice) : List.of();
  }
}
