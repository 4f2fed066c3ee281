package io.ringhold.sql;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The syntax tree of an SQL statement.
sealed interface Statement {
  String keyspace();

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
