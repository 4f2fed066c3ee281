package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Runs one call of an UPDATE or DELETE. Nothing is written until all rows have been read and have
/// shown no mistake. So a statement that cannot be one write reads its rows twice. A row is changed
/// only if it still has the version that was read. Otherwise it is read again, so no update is
/// lost.
record UpdateDeleteExecutor(
    SqlStore store,
    CallBudget budget,
    MistakeDetector mistakes,
    Expr where,
    Function<Row, SqlStore.Change> change) {

  CallResult run(Cursor cursor) throws InterruptedException {
    Bytes position = cursor.position();
    return switch (cursor.isolation()) {
      case IsolationState.Matches earlier -> collect(scanFrom(position), earlier);
      case IsolationState.Checking(var next, var why) -> check(scanFrom(next), position, why);
      case IsolationState.RowByRow(var why) -> rowByRow(scanFrom(position), why);
      // An older node writes as it reads.
      case IsolationState.Nothing _ -> rowByRow(scanFrom(position), NonAtomicReason.OLD_NODES);
      case IsolationState.Snapshot _ -> throw Cursor.foreign();
    };
  }

  private RowScanner scanFrom(Bytes position) {
    return new RowScanner(store, where, false, position, budget, mistakes);
  }

  private CallResult collect(RowScanner scanner, IsolationState.Matches earlier)
      throws InterruptedException {
    // This node may not have heard yet what the node of the last call knew.
    boolean hasTransactions = store.hasTransactions() || !earlier.keys().isEmpty();
    List<Bytes> keys = new ArrayList<>(earlier.keys());
    List<SqlStore.Change> found = new ArrayList<>();
    long bytesRead = earlier.bytes();
    long bytes = 0;
    Optional<NonAtomicReason> why = Optional.empty();
    while (why.isEmpty() && scanner.next() instanceof Row row) {
      found.add(changeOf(row, false));
      keys.add(row.entry().key());
      bytesRead += row.entry().key().length() + (long) row.entry().value().length();
      bytes += found.getLast().bytes();
      why = NonAtomicReason.of(keys.size(), bytes, hasTransactions);
    }
    if (why.isEmpty() && !scanner.isAtEnd()) {
      var matches = new IsolationState.Matches(keys, bytesRead);
      why = whyNotCarried(matches, hasTransactions);
      if (why.isEmpty()) {
        return unfinished(0, scanner.position(), matches);
      }
    }
    if (why.isPresent()) {
      return check(scanner, keys.getFirst(), why.get());
    }
    if (!keys.isEmpty()) {
      mistakes.requireNone();
    }
    return atomically(
        Stream.concat(reread(earlier.keys()).stream(), found.stream()).toList(), keys);
  }

  /// Reads the remaining rows of a statement that will write row by row from the key `first` on. It
  /// computes their changes too, so that a row that cannot be changed fails it before any write.
  private CallResult check(RowScanner scanner, Bytes first, NonAtomicReason why)
      throws InterruptedException {
    while (scanner.next() instanceof Row row) {
      var _ = changeOf(row, false);
    }
    if (!scanner.isAtEnd()) {
      return unfinished(0, first, new IsolationState.Checking(scanner.position(), why));
    }
    mistakes.requireNone();
    return beginRowByRow(first, why);
  }

  private Optional<NonAtomicReason> whyNotCarried(
      IsolationState.Matches matches, boolean hasTransactions) throws InterruptedException {
    if (matches.keys().isEmpty()) {
      return Optional.empty();
    }
    if (!hasTransactions) {
      // An older node would go on with the cursor, and leave out the rows that it carries.
      return Optional.of(NonAtomicReason.OLD_NODES);
    }
    return store.canGetAgain(matches.keys().size(), matches.bytes())
            && matches.bytes() < CallBudget.BYTES_READ_MAX
            && matches.fitsIntoCursor()
        ? Optional.empty()
        : Optional.of(NonAtomicReason.TOO_LONG);
  }

  /// Writes the changes in `first` atomically. After a conflict it rereads all `keys` and retries.
  /// If the changes are too large for that, it goes on row by row.
  private CallResult atomically(List<SqlStore.Change> first, List<Bytes> keys)
      throws InterruptedException {
    for (var changes = first; !isTooLarge(changes); changes = reread(keys)) {
      if (changes.isEmpty() || store.writeAtomically(changes).isEmpty()) {
        return CallResult.atomic(changes.size());
      }
      store.awaitRetry();
    }
    return beginRowByRow(keys.getFirst(), NonAtomicReason.TOO_LARGE);
  }

  /// Rereads the rows and returns the changes of those that still match. It stops early when they
  /// exceed the limits of one atomic write.
  private List<SqlStore.Change> reread(List<Bytes> keys) throws InterruptedException {
    List<SqlStore.Change> changes = new ArrayList<>();
    long bytes = 0;
    for (int next = 0; next < keys.size(); ) {
      for (Optional<SqlStore.Entry> entry : store.getAgain(keys.subList(next, keys.size()))) {
        next++;
        if (changeOf(entry, false).orElse(null) instanceof SqlStore.Change one) {
          changes.add(one);
          bytes += one.bytes();
          if (NonAtomicReason.of(changes.size(), bytes, true).isPresent()) {
            return changes;
          }
        }
      }
    }
    return changes;
  }

  private static boolean isTooLarge(List<SqlStore.Change> changes) {
    long bytes = changes.stream().mapToLong(SqlStore.Change::bytes).sum();
    return NonAtomicReason.of(changes.size(), bytes, true).isPresent();
  }

  private Optional<SqlStore.Change> changeOf(Optional<SqlStore.Entry> entry, boolean isWriting) {
    return entry
        .map(one -> new Row(one, budget))
        .filter(row -> row.compute(where).isTrue())
        .map(row -> changeOf(row, isWriting));
  }

  /// Looks for a mistake before computing the change, because it best explains why that fails, and
  /// afterwards, because the expressions of SET can show one.
  private SqlStore.Change changeOf(Row row, boolean isWriting) {
    mistakes.requireNoneIn(row, isWriting);
    SqlStore.Change result = change.apply(row);
    if (!row.doubts().isEmpty()) {
      mistakes.requireNoneIn(row, isWriting);
    }
    return result;
  }

  private CallResult beginRowByRow(Bytes first, NonAtomicReason why) throws InterruptedException {
    return budget.isSpent()
        ? unfinished(0, first, new IsolationState.RowByRow(why))
        : rowByRow(scanFrom(first), why);
  }

  /// Writes each row on its own. If the call's budget runs out, the result has a cursor.
  private CallResult rowByRow(RowScanner scanner, NonAtomicReason why) throws InterruptedException {
    long changed = 0;
    for (var some = next(scanner); !some.isEmpty(); some = next(scanner)) {
      changed += writeEach(some);
    }
    return scanner.isAtEnd()
        ? CallResult.lastOfRowByRow(changed, why)
        : unfinished(changed, scanner.position(), new IsolationState.RowByRow(why));
  }

  private CallResult unfinished(long changed, Bytes position, IsolationState isolation) {
    var next = new Cursor(position, 0, List.of(), mistakes.suspected(), isolation);
    return new CallResult(List.of(), List.of(), changed, next);
  }

  private List<SqlStore.Change> next(RowScanner scanner) throws InterruptedException {
    List<SqlStore.Change> changes = new ArrayList<>();
    long bytes = 0;
    while (changes.size() < store.changesAtOnce()
        && bytes < CallBudget.PAGE_BYTES
        && scanner.next() instanceof Row row) {
      changes.add(changeOf(row, true));
      bytes += changes.getLast().bytes();
    }
    return changes;
  }

  /// Writes each change on its own, retrying conflicts, and returns the number of rows changed.
  private int writeEach(List<SqlStore.Change> changes) throws InterruptedException {
    int changed = changes.size();
    for (SqlStore.Change conflict : store.write(changes)) {
      if (!retry(conflict.key())) {
        changed--;
      }
    }
    return changed;
  }

  /// Rereads and changes a row until that succeeds. Returns false if it is gone or stops matching.
  private boolean retry(Bytes key) throws InterruptedException {
    while (true) {
      Optional<SqlStore.Change> reread = changeOf(store.get(key).stream().findFirst(), true);
      if (reread.isEmpty() || store.write(List.of(reread.get())).isEmpty()) {
        return reread.isPresent();
      }
    }
  }
}
