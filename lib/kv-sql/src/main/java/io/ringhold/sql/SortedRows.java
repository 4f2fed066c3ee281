package io.ringhold.sql;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Keeps the top rows of a SELECT by its ORDER BY and LIMIT. The sort is stable.
final class SortedRows {
  private record Kept(List<SortKey> order, List<Value> values) {}

  private final Statement.Select select;

  /// The expressions whose values each row keeps: those of ORDER BY, then the selected columns.
  private final List<Expr> columns;

  private final List<Kept> rows = new ArrayList<>();
  private long bytes;

  SortedRows(Statement.Select select) {
    this.select = select;
    this.columns =
        Stream.concat(select.order().stream().map(Statement.Order::by), select.columns().stream())
            .toList();
  }

  void restore(Cursor cursor) {
    cursor.keptOfWidth(columns.size()).forEach(this::insert);
  }

  void add(Row row) {
    insert(row.compute(columns));
  }

  private void insert(List<Value> values) {
    var row =
        new Kept(values.stream().limit(select.order().size()).map(SortKey::of).toList(), values);
    rows.add(
        -1
            - Collections.binarySearch(
                rows, row, (kept, added) -> compare(kept, added) > 0 ? 1 : -1),
        row);
    bytes += CallBudget.bytes(values);
    if (rows.size() > select.limit()) {
      bytes -= CallBudget.bytes(rows.removeLast().values());
    }
    CallBudget.requireRoom(rows.size(), bytes);
  }

  private int compare(Kept one, Kept other) {
    for (int i = 0; i < select.order().size(); i++) {
      int order = one.order().get(i).compareTo(other.order().get(i));
      if (order != 0) {
        return select.order().get(i).descending() ? -order : order;
      }
    }
    return 0;
  }

  List<List<Value>> kept() {
    return rows.stream().map(Kept::values).toList();
  }

  List<List<Value>> selected() {
    return kept().stream().map(row -> row.subList(select.order().size(), row.size())).toList();
  }
}
