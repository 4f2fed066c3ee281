package io.ringhold.sql;

import static java.lang.String.CASE_INSENSITIVE_ORDER;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Decides whether a name in a statement is a built-in column, a member or a result column.
///
/// SQLite prefers a table's column to a result column of the same name. Which members there are is
/// known only from the rows, so a name that could mean both is listed in [#ambiguities].
final class Names {
  /// The place of a name in its statement.
  enum Scope {
    /// A column that INSERT or SET writes.
    TARGET,
    /// The list after SELECT.
    SELECTED,
    /// An expression on one stored row, such as WHERE, which sees no result columns.
    ROW,
    /// GROUP BY, HAVING or ORDER BY, which see result columns too.
    RESULT
  }

  private final String keyspace;
  private final Map<String, Supplier<Expr>> aliases = new TreeMap<>(CASE_INSENSITIVE_ORDER);

  /// The members that the list after SELECT reads. Their names mean them in all other clauses too.
  private final Set<String> selected = new TreeSet<>(CASE_INSENSITIVE_ORDER);

  private final Set<Mistake> ambiguities = new LinkedHashSet<>();

  Names(String keyspace) {
    this.keyspace = keyspace;
  }

  /// Adds a result column. Add them after the list after SELECT has been resolved.
  void addAlias(String alias, Supplier<Expr> column) {
    aliases.putIfAbsent(alias, column);
  }

  /// Returns the mistakes that the names resolved so far could be.
  List<Mistake> ambiguities() {
    return List.copyOf(ambiguities);
  }

  /// @param path the parts of a name between its dots
  Expr resolve(List<String> path, Scope scope) {
    String first = path.getFirst();
    if (path.size() == 1) {
      return builtIn(first).isPresent()
          ? unqualified(builtIn(first).get(), scope)
          : memberOrAlias(first, scope);
    }
    if (first.equalsIgnoreCase(Expr.Column.VALUE.title())) {
      return member(path.subList(1, path.size()), scope);
    }
    if (!first.equalsIgnoreCase(keyspace)) {
      return member(path, scope);
    }
    return builtIn(path.getLast())
        .filter(_ -> path.size() == 2)
        .orElseThrow(() ->
            SqlException.invalid(
                "leave the keyspace out of %1$s. If it is a member's name, write value.%1$s"
                    .formatted(String.join(".", path))));
  }

  private Expr unqualified(Expr.Column column, Scope scope) {
    ambiguities.add(
        scope == Scope.TARGET
            ? new Mistake.HiddenTarget(column)
            : new Mistake.HiddenMember(column));
    return column;
  }

  private Expr memberOrAlias(String name, Scope scope) {
    Expr.Member member = member(List.of(name), scope);
    Supplier<Expr> alias = aliases.get(name);
    if (alias == null || selected.contains(name)) {
      return member;
    }
    if (scope == Scope.RESULT) {
      ambiguities.add(new Mistake.AliasHidesMember(member));
      return alias.get();
    }
    ambiguities.add(new Mistake.AliasOutOfScope(member));
    return member;
  }

  private Expr.Member member(List<String> path, Scope scope) {
    if (scope == Scope.SELECTED) {
      selected.add(path.getFirst());
    }
    return new Expr.Member(path);
  }

  private static Optional<Expr.Column> builtIn(String name) {
    return Expr.Column.STAR.stream().filter(one -> one.title().equalsIgnoreCase(name)).findFirst();
  }

  /// Returns a member as a statement must write it.
  static String spelling(Expr.Member member, String keyspace) {
    String first = member.path().getFirst();
    boolean needsPrefix = builtIn(first).isPresent() || first.equalsIgnoreCase(keyspace);
    return member.path().stream()
        .map(Tokenizer::name)
        .collect(Collectors.joining(".", needsPrefix ? "value." : "", ""));
  }
}
