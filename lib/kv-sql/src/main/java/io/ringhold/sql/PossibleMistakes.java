package io.ringhold.sql;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lists the mistakes that the rows of an SQL statement could reveal.
final class PossibleMistakes {
  private PossibleMistakes() {}

  /// Every node must list them in the same order, because a cursor refers to their positions.
  ///
  /// @param ofNames from [Names#ambiguities]
  static List<Mistake> of(Statement statement, List<Mistake> ofNames) {
    if (statement.condition().isEmpty()) {
      return List.of();
    }
    List<Expr> parts = readBy(statement).stream().flatMap(Expr::parts).toList();
    Set<List<String>> optional = optionalPaths(parts, pathsSetBy(statement));
    List<Mistake> all = new ArrayList<>();
    ofNames.stream().filter(one -> !isUnderstood(one, ofNames, parts)).forEach(all::add);
    members(parts)
        .filter(member -> !optional.contains(member.lowerCasePath()))
        .forEach(member -> all.add(new Mistake.MissingMember(member)));
    for (Expr part : parts) {
      if (part instanceof Expr.Binary binary && binary.operator().isComparison()) {
        all.add(Mistake.MixedTypes.in(binary));
      } else if (part instanceof Expr.Like like && !(statement instanceof Statement.Select)) {
        all.add(new Mistake.Wildcard(like.pattern()));
      }
    }
    return all.stream().distinct().toList();
  }

  /// A user who reads both a column and the member of that name knows the difference. And if the
  /// statement sets the column, only the rows that it changes matter.
  private static boolean isUnderstood(Mistake mistake, List<Mistake> ofNames, List<Expr> parts) {
    return mistake instanceof Mistake.HiddenMember(var column)
        && (ofNames.contains(new Mistake.HiddenTarget(column))
            || members(parts).anyMatch(member -> member.title().equalsIgnoreCase(column.title())));
  }

  /// Returns the members that all rows may lack: those in OPTIONAL, and those that the statement
  /// both sets and tests for NULL, which is how it adds a new member.
  private static Set<List<String>> optionalPaths(List<Expr> parts, Set<List<String>> targets) {
    Set<List<String>> optional = new HashSet<>();
    for (Expr part : parts) {
      if (part instanceof Expr.Call(var function, var arguments)) {
        Stream<List<String>> paths = members(arguments).map(Expr.Member::lowerCasePath);
        switch (function) {
          case OPTIONAL -> paths.forEach(optional::add);
          case IS_NULL, COALESCE -> paths.filter(targets::contains).forEach(optional::add);
          case AND, OR, NOT, LENGTH, LOWER, UPPER, JSON, TYPE, AS_KEY -> {}
        }
      }
    }
    return optional;
  }

  private static Stream<Expr.Member> members(Collection<Expr> expressions) {
    return expressions.stream().filter(Expr.Member.class::isInstance).map(Expr.Member.class::cast);
  }

  /// Returns the members that an UPDATE sets, and the objects that it creates for them if need be.
  private static Set<List<String>> pathsSetBy(Statement statement) {
    return statement instanceof Statement.Update update
        ? members(update.assignments().keySet())
            .flatMap(Expr.Member::lowerCasePrefixes)
            .collect(Collectors.toSet())
        : Set.of();
  }

  private static List<Expr> readBy(Statement statement) {
    List<Expr> read = new ArrayList<>(statement.condition().stream().toList());
    if (statement instanceof Statement.Update update) {
      read.addAll(update.assignments().values());
    } else if (statement instanceof Statement.Select select) {
      if (select.grouping() instanceof Statement.Grouping(var by, var aggregates, var having)) {
        read.addAll(by);
        aggregates.forEach(aggregate -> read.add(aggregate.argument()));
        read.add(having);
      }
      read.addAll(select.columns());
      select.order().forEach(order -> read.add(order.by()));
    }
    return read;
  }
}
