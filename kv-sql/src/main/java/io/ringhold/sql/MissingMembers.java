package io.ringhold.sql;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The members that a statement reads and that no row has had so far. Such a name is usually a
/// mistake, which would only show as an empty answer.
final class MissingMembers {
  static final long ALL = -1;

  private final List<Expr.Member> named;

  /// One for each of `named`, so that a cursor can carry them.
  private long bits;

  MissingMembers(Statement statement, long bits) {
    this.named =
        readBy(statement).flatMap(MissingMembers::within).distinct().limit(Long.SIZE).toList();
    this.bits = bits;
  }

  private static Stream<Expr> readBy(Statement statement) {
    return switch (statement) {
      case Statement.Select select -> Stream.concat(Stream.of(select.where()), ofEachRow(select));
      case Statement.Update update ->
          Stream.concat(Stream.of(update.where()), update.assignments().values().stream());
      case Statement.Delete delete -> Stream.of(delete.where());
      case Statement.Insert _, Statement.Explain _ -> Stream.of();
    };
  }

  private static Stream<Expr> ofEachRow(Statement.Select select) {
    return select.grouping() instanceof Statement.Grouping(var by, var aggregates, _)
        ? Stream.concat(by.stream(), aggregates.stream().map(Aggregate::argument))
        : Stream.concat(
            select.columns().stream(), select.order().stream().map(Statement.Order::by));
  }

  private static Stream<Expr.Member> within(Expr expression) {
    return switch (expression) {
      case Expr.Member member -> Stream.of(member);
      case Expr.Binary(_, var left, var right) -> Stream.concat(within(left), within(right));
      case Expr.Like(var text, var pattern, _) -> Stream.concat(within(text), within(pattern));
      case Expr.Call(_, var arguments) -> arguments.stream().flatMap(MissingMembers::within);
      case Expr.Constant _, Expr.Column _, Expr.OfGroup _ -> Stream.of();
    };
  }

  void lookIn(Row row) {
    for (int i = 0; i < named.size(); i++) {
      if (isMissing(i) && row.mayHave(named.get(i))) {
        bits &= ~(1L << i);
      }
    }
  }

  private boolean isMissing(int index) {
    return (bits & (1L << index)) != 0;
  }

  long bits() {
    return bits;
  }

  List<String> notices() {
    return IntStream.range(0, named.size())
        .filter(this::isMissing)
        .mapToObj(i ->
            "no row that was read has a member \"%s\", so it counted as NULL. A text needs single quotes, and a name with a hyphen or a space needs double quotes"
                .formatted(String.join(".", named.get(i).path())))
        .toList();
  }
}
