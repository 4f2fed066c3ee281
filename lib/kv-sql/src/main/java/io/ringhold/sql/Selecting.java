package io.ringhold.sql;

import java.util.ArrayList;
import java.util.List;

/// Runs a SELECT.
record Selecting(Statement.Select select, Cursor cursor, Budget budget, RowNotices notices) {
  Step run(Store store) throws InterruptedException {
    var reader =
        new Reader(store, select.where(), select.isReverse(), cursor.position(), budget, notices);
    if (select.streams()) {
      return stream(reader);
    }
    return select.grouping() instanceof Statement.Grouping grouping
        ? group(reader, grouping)
        : sort(reader);
  }

  private Step stream(Reader reader) throws InterruptedException {
    List<List<Value>> rows = new ArrayList<>();
    long wanted = select.limit() - cursor.returned();
    long bytes = 0;
    while (rows.size() < wanted
        && (reader.isWithinKey() || (rows.size() < Budget.PAGE_ROWS && bytes < Budget.PAGE_BYTES))
        && reader.next() instanceof Row row) {
      rows.add(row.compute(select.columns()));
      bytes += Budget.bytes(rows.getLast());
    }
    return reader.isAtEnd() || rows.size() >= wanted
        ? complete(rows)
        : new Step(
            select.titles(), rows, 0, reader.cursor(cursor.returned() + rows.size(), List.of()));
  }

  private Step sort(Reader reader) throws InterruptedException {
    var sorted = new SortedRows(select);
    sorted.restore(cursor);
    while (reader.next() instanceof Row row) {
      sorted.add(row);
    }
    return reader.isAtEnd() ? complete(sorted.selected()) : unfinished(reader, sorted.kept());
  }

  private Step group(Reader reader, Statement.Grouping grouping) throws InterruptedException {
    var groups = new Groups(grouping, cursor);
    while (reader.next() instanceof Row row) {
      groups.add(row);
    }
    if (!reader.isAtEnd()) {
      return unfinished(reader, groups.rows());
    }
    var sorted = new SortedRows(select);
    groups.rows().stream()
        .map(group -> new Row(group, budget, notices::comparedMixedTypes))
        .filter(group -> group.compute(grouping.having()).isTrue())
        .forEach(sorted::add);
    return complete(sorted.selected());
  }

  private Step complete(List<List<Value>> rows) {
    return new Step(select.titles(), rows, 0, null);
  }

  /// Without rows: nobody must take a part of a sum for the whole.
  private Step unfinished(Reader reader, List<List<Value>> kept) {
    return new Step(select.titles(), List.of(), 0, reader.cursor(0, kept));
  }
}
