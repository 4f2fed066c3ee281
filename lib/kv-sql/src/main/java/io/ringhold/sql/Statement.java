package io.ringhold.sql;

import io.ringhold.bytes.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The syntax tree of an SQL statement.
sealed interface Statement {
  String keyspace();

  /// Returns the condition of WHERE, if the statement reads rows.
  default Optional<Expr> condition() {
    return switch (this) {
      case Select select -> Optional.of(select.where());
      case Update update -> Optional.of(update.where());
      case Delete delete -> Optional.of(delete.where());
      case Insert _, Explain _ -> Optional.empty();
    };
  }

  /// @param grouping if there is one, `columns` and `order` are computed for groups
  record Select(
      String keyspace,
      List<String> titles,
      List<Expr> columns,
      Expr where,
      @Nullable Grouping grouping,
      List<Order> order,
      long limit)
      implements Statement {
    /// Whether rows can be sent in scan order: no grouping, and any ORDER BY begins with the key.
    boolean streams() {
      return grouping == null && (order.isEmpty() || order.getFirst().by() == Expr.Column.KEY);
    }

    /// Whether the result relates several keys to each other, and so should show one state.
    boolean needsSnapshot() {
      List<KeyRange> ranges = KeyRanges.of(where);
      return (grouping != null || !order.isEmpty())
          && (ranges.size() > 1 || !ranges.stream().allMatch(KeyRanges::isOneKey));
    }

    boolean isReverse() {
      return streams() && !order.isEmpty() && order.getFirst().descending();
    }
  }

  record Grouping(List<Expr> by, List<Aggregate> aggregates, Expr having) {}

  record Order(Expr by, boolean descending) {}

  /// @param replaces true for UPSERT
  /// @param rows a map from columns to values for each row
  record Insert(String keyspace, boolean replaces, List<Map<Expr, Expr>> rows)
      implements Statement {}

  record Update(String keyspace, Map<Expr, Expr> assignments, Expr where) implements Statement {}

  record Delete(String keyspace, Expr where) implements Statement {}

  record Explain(Statement statement) implements Statement {
    @Override
    public String keyspace() {
      return statement.keyspace();
    }
  }
}
