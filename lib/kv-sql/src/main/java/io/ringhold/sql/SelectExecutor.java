package io.ringhold.sql;

import java.util.ArrayList;
import java.util.List;

/// Runs one call of a SELECT: it streams, sorts or groups the matching rows.
record SelectExecutor(
    Statement.Select select, Cursor cursor, CallBudget budget, MistakeDetector mistakes) {
  CallResult run(SqlStore store) throws InterruptedException {
    var scanner =
        new RowScanner(
            store, select.where(), select.isReverse(), cursor.position(), budget, mistakes);
    if (select.streams()) {
      return stream(scanner);
    }
    return select.grouping() instanceof Statement.Grouping grouping
        ? group(scanner, grouping)
        : sort(scanner);
  }

  private CallResult stream(RowScanner scanner) throws InterruptedException {
    List<List<Value>> rows = new ArrayList<>();
    long wanted = select.limit() - cursor.returned();
    long bytes = 0;
    while (rows.size() < wanted
        && (scanner.isWithinKey()
            || (rows.size() < CallBudget.PAGE_ROWS && bytes < CallBudget.PAGE_BYTES))
        && scanner.next() instanceof Row row) {
      rows.add(row.compute(select.columns()));
      mistakes.recordDoubts(row);
      bytes += CallBudget.bytes(rows.getLast());
    }
    return scanner.isAtEnd() || rows.size() >= wanted
        ? complete(rows)
        : new CallResult(
            select.titles(), rows, 0, scanner.cursor(cursor.returned() + rows.size(), List.of()));
  }

  private CallResult sort(RowScanner scanner) throws InterruptedException {
    var sorted = new SortedRows(select);
    sorted.restore(cursor);
    while (scanner.next() instanceof Row row) {
      sorted.add(row);
      mistakes.recordDoubts(row);
    }
    return scanner.isAtEnd() ? complete(sorted.selected()) : unfinished(scanner, sorted.kept());
  }

  private CallResult group(RowScanner scanner, Statement.Grouping grouping)
      throws InterruptedException {
    var groups = new GroupAccumulator(grouping, cursor);
    while (scanner.next() instanceof Row row) {
      groups.add(row);
      mistakes.recordDoubts(row);
    }
    if (!scanner.isAtEnd()) {
      return unfinished(scanner, groups.rows());
    }
    var sorted = new SortedRows(select);
    for (List<Value> values : groups.rows()) {
      var group = new Row(values, budget);
      if (group.compute(grouping.having()).isTrue()) {
        sorted.add(group);
      }
      mistakes.recordDoubts(group);
    }
    return complete(sorted.selected());
  }

  private CallResult complete(List<List<Value>> rows) {
    return new CallResult(select.titles(), rows, 0, null);
  }

  /// Returns no rows, lest a partial sum pass for the total, and a cursor that carries `kept` on.
  private CallResult unfinished(RowScanner scanner, List<List<Value>> kept) {
    return new CallResult(select.titles(), List.of(), 0, scanner.cursor(0, kept));
  }
}
