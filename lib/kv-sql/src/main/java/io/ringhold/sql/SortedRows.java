package io.ringhold.sql;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Keeps the top rows of a SELECT by its ORDER BY and LIMIT. The sort is stable.
final class SortedRows {
  private final Statement.Select select;

  /// The expressions whose values each row keeps: those of ORDER BY, then the selected columns.
  private final List<Expr> columns;

  private final List<List<Value>> rows = new ArrayList<>();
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

  private void insert(List<Value> row) {
    rows.add(
        -1
            - Collections.binarySearch(
                rows, row, (kept, added) -> compare(kept, added) > 0 ? 1 : -1),
        row);
    bytes += CallBudget.bytes(row);
    if (rows.size() > select.limit()) {
      bytes -= CallBudget.bytes(rows.removeLast());
    }
    CallBudget.requireRoom(rows.size(), bytes);
  }

  private int compare(List<Value> one, List<Value> other) {
    for (int i = 0; i < select.order().size(); i++) {
      int order = Value.compare(one.get(i), other.get(i));
      if (order != 0) {
        return select.order().get(i).descending() ? -order : order;
      }
    }
    return 0;
  }

  List<List<Value>> kept() {
    return rows;
  }

  List<List<Value>> selected() {
    return rows.stream().map(row -> row.subList(select.order().size(), row.size())).toList();
  }
}
