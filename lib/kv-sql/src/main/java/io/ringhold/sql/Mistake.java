package io.ringhold.sql;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// A likely mistake in an SQL statement that only its rows reveal, such as a misspelled member.
sealed interface Mistake {
  String notice();

  /// The statement reads a member that no row has.
  record MissingMember(Expr.Member member) implements Mistake {
    @Override
    public String notice() {
      return "no row that was read has a member \"%s\", so it counted as NULL. A text needs single quotes, and a name with a hyphen or a space needs double quotes"
          .formatted(member.title());
    }
  }

  /// The statement reads a column, and a row has a member of the same name.
  record HiddenMember(Expr.Column column) implements Mistake {
    @Override
    public String notice() {
      return "a row has a member \"%1$s\", but the statement read the built-in column of that name. For the member, write value.%1$s"
          .formatted(column.title());
    }
  }

  /// The statement sets a column, and a row that it changes has a member of the same name.
  record HiddenTarget(Expr.Column column) implements Mistake {
    @Override
    public String notice() {
      return "a row had a member \"%1$s\", but SET %1$s %2$s. For the member, write SET value.%1$s"
          .formatted(
              column.title(),
              column == Expr.Column.VALUE
                  ? "replaced its whole value, with all other members"
                  : "changed when its key expires");
    }
  }

  /// A comparison has a text on one side and a number on the other.
  ///
  /// @param name the first member or column in the comparison, or empty if it has none
  record MixedTypes(String name) implements Mistake {
    static MixedTypes in(Expr comparison) {
      return new MixedTypes(
          Expr.parts(comparison)
              .flatMap(part ->
                  switch (part) {
                    case Expr.Member member -> Stream.of(member.title());
                    case Expr.Column column -> Stream.of(column.title());
                    default -> Stream.<String>of();
                  })
              .findFirst()
              .orElse(""));
    }

    @Override
    public String notice() {
      return "a comparison%s had different types: text against a number or boolean. Neither is converted, so the wrong rows may have matched. %s"
          .formatted(
              name.isEmpty() ? "" : " of \"" + name + "\"",
              name.equals(Expr.Column.VALUE.title())
                  ? "The value column is always text. To compare it with a number, write JSON(value)"
                  : "Write numbers without quotes (5) and text in single quotes ('5'). If the rows have both types, compare as text: x || '' = '5'");
    }
  }

  /// Returns all mistakes that the statement could have, missing members first. Every node must
  /// list them in the same order, because a cursor refers to their positions.
  static List<Mistake> possibleIn(Statement statement) {
    List<Expr> parts = readBy(statement).flatMap(Expr::parts).toList();
    List<Expr.Member> members =
        parts.stream().filter(Expr.Member.class::isInstance).map(Expr.Member.class::cast).toList();
    List<Mistake> all = new ArrayList<>();
    members.forEach(member -> all.add(new MissingMember(member)));
    for (Expr.Column column : Expr.Column.STAR) {
      if (statement instanceof Statement.Update update
          && update.assignments().containsKey(column)) {
        all.add(new HiddenTarget(column));
      } else if (parts.contains(column)
          // A user who names both the column and the member knows the difference.
          && members.stream().noneMatch(one -> one.title().equalsIgnoreCase(column.title()))) {
        all.add(new HiddenMember(column));
      }
    }
    parts.stream()
        .filter(part -> part instanceof Expr.Binary binary && binary.operator().isComparison())
        .forEach(comparison -> all.add(MixedTypes.in(comparison)));
    return all.stream().distinct().toList();
  }

  private static Stream<Expr> readBy(Statement statement) {
    return switch (statement) {
      case Statement.Select select -> readBySelect(select).stream();
      case Statement.Update update ->
          Stream.concat(Stream.of(update.where()), update.assignments().values().stream());
      case Statement.Delete delete -> Stream.of(delete.where());
      case Statement.Insert _, Statement.Explain _ -> Stream.of();
    };
  }

  private static List<Expr> readBySelect(Statement.Select select) {
    List<Expr> read = new ArrayList<>(List.of(select.where()));
    if (select.grouping() instanceof Statement.Grouping(var by, var aggregates, var having)) {
      read.addAll(by);
      aggregates.forEach(aggregate -> read.add(aggregate.argument()));
      read.add(having);
    }
    read.addAll(select.columns());
    select.order().forEach(order -> read.add(order.by()));
    // A star names no column, so it cannot have meant a member.
    int star = Collections.indexOfSubList(read, Expr.Column.STAR);
    if (star >= 0) {
      read.subList(star, star + Expr.Column.STAR.size()).clear();
    }
    return read;
  }
}
