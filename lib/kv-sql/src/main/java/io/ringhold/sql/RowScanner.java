package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scans the rows that match a WHERE condition, until they end or the call's budget is spent.
final class RowScanner {
  private final SqlStore store;
  private final Expr where;
  private final boolean reverse;
  private final CallBudget budget;
  private final MistakeDetector mistakes;
  private final Deque<KeyRange> ranges;
  private final Deque<SqlStore.Entry> page = new ArrayDeque<>();
  private SqlStore.@Nullable Pages pages;
  private Bytes position;
  private Bytes lastKey = Bytes.EMPTY;
  private boolean hasAdvanced;

  /// @param position where the previous call's scanner stopped; empty at the beginning
  RowScanner(
      SqlStore store,
      Expr where,
      boolean reverse,
      Bytes position,
      CallBudget budget,
      MistakeDetector mistakes) {
    this.store = store;
    this.where = where;
    this.reverse = reverse;
    this.position = position;
    this.budget = budget;
    this.mistakes = mistakes;
    List<KeyRange> rest =
        KeyRanges.intersection(
            KeyRanges.of(where),
            reverse && position.length() > 0
                ? KeyRanges.range(Bytes.EMPTY, position)
                : KeyRanges.range(position, null));
    ranges = new ArrayDeque<>(reverse ? rest.reversed() : rest);
    if (!rest.isEmpty()) {
      store.readsWithin(new KeyRange(rest.getFirst().from(), rest.getLast().to()));
    }
  }

  @Nullable Row next() throws InterruptedException {
    while (!isAtEnd() && (isWithinKey() || !(hasAdvanced && budget.isSpent()))) {
      SqlStore.Entry entry = page.poll();
      if (entry == null) {
        fetch();
        continue;
      }
      budget.count(entry);
      lastKey = entry.key();
      advanceTo(reverse ? entry.key() : entry.key().next());
      var row = new Row(entry, budget);
      boolean matches = row.compute(where).isTrue();
      mistakes.lookIn(row, matches);
      if (matches) {
        return row;
      }
    }
    return null;
  }

  private void fetch() throws InterruptedException {
    KeyRange range = ranges.getFirst();
    if (KeyRanges.isOneKey(range)) {
      page.addAll(store.get(range.from()));
    } else {
      if (pages == null) {
        pages = store.scan(range, reverse);
      }
      if (page.addAll(pages.next())) {
        return;
      }
    }
    pages = null;
    ranges.removeFirst();
    if (page.isEmpty() && !ranges.isEmpty()) {
      advanceTo(reverse ? range.from() : ranges.getFirst().from());
    }
  }

  private void advanceTo(Bytes next) {
    position = next;
    hasAdvanced = true;
  }

  /// Whether the next entry is another value of the key just read; a call must not end before it.
  boolean isWithinKey() {
    return page.peek() instanceof SqlStore.Entry next && next.key().equals(lastKey);
  }

  boolean isAtEnd() {
    return ranges.isEmpty() && page.isEmpty();
  }

  Bytes position() {
    return position;
  }

  Cursor cursor(long returned, List<List<Value>> kept) {
    return new Cursor(position, returned, kept, mistakes.suspected(), new IsolationState.Nothing());
  }
}
