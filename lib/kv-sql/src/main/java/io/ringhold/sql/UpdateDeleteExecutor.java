package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Runs one call of an UPDATE or DELETE. Nothing is written until all rows are found, or until it
/// is clear that they cannot be one write. A row is changed only if it still has the version that
/// was read. Otherwise it is read again, so no update is lost.
record UpdateDeleteExecutor(
    SqlStore store, RowScanner scanner, Expr where, Function<Row, SqlStore.Change> change) {

  CallResult run(IsolationState isolation) throws InterruptedException {
    return switch (isolation) {
      case IsolationState.Matches earlier -> collect(earlier);
      case IsolationState.RowByRow(var why) -> rowByRow(List.of(), why);
      // An older node writes as it reads.
      case IsolationState.Nothing _ -> rowByRow(List.of(), NonAtomicReason.OLD_NODES);
      case IsolationState.Snapshot _ -> throw Cursor.foreign();
    };
  }

  private CallResult collect(IsolationState.Matches earlier) throws InterruptedException {
    // This node may not have heard yet what the node of the last call knew.
    boolean hasTransactions = store.hasTransactions() || !earlier.keys().isEmpty();
    List<Bytes> keys = new ArrayList<>(earlier.keys());
    List<SqlStore.Change> found = new ArrayList<>();
    long bytesRead = earlier.bytes();
    long bytes = 0;
    Optional<NonAtomicReason> why = Optional.empty();
    while (why.isEmpty() && scanner.next() instanceof Row row) {
      found.add(change.apply(row));
      keys.add(row.entry().key());
      bytesRead += row.entry().key().length() + (long) row.entry().value().length();
      bytes += found.getLast().bytes();
      why = NonAtomicReason.of(keys.size(), bytes, hasTransactions);
    }
    if (why.isEmpty() && !scanner.isAtEnd()) {
      var matches = new IsolationState.Matches(keys, bytesRead);
      why = whyNotCarried(matches, hasTransactions);
      if (why.isEmpty()) {
        return new CallResult(
            List.of(), List.of(), 0, scanner.cursor(0, List.of()).withIsolation(matches));
      }
    }
    List<SqlStore.Change> before = reread(earlier.keys());
    if (isTooLarge(before)) {
      return resumeAt(keys.getFirst(), 0, NonAtomicReason.TOO_LARGE);
    }
    List<SqlStore.Change> all = Stream.concat(before.stream(), found.stream()).toList();
    if (why.isPresent() || isTooLarge(all)) {
      return rowByRow(all, why.orElse(NonAtomicReason.TOO_LARGE));
    }
    return atomically(all, keys);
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
  /// If the new changes are too large for that, it returns a cursor to go on row by row.
  private CallResult atomically(List<SqlStore.Change> first, List<Bytes> keys)
      throws InterruptedException {
    List<SqlStore.Change> changes = first;
    while (!changes.isEmpty() && store.writeAtomically(changes).isPresent()) {
      store.awaitRetry();
      changes = reread(keys);
      if (isTooLarge(changes)) {
        return resumeAt(keys.getFirst(), 0, NonAtomicReason.TOO_LARGE);
      }
    }
    return CallResult.atomic(changes.size());
  }

  /// Rereads the rows and returns the changes of those that still match. It stops early when they
  /// exceed the limits of one atomic write.
  private List<SqlStore.Change> reread(List<Bytes> keys) throws InterruptedException {
    List<SqlStore.Change> changes = new ArrayList<>();
    long bytes = 0;
    for (int next = 0; next < keys.size(); ) {
      for (Optional<SqlStore.Entry> entry : store.getAgain(keys.subList(next, keys.size()))) {
        next++;
        if (changeOf(entry).orElse(null) instanceof SqlStore.Change one) {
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

  private Optional<SqlStore.Change> changeOf(Optional<SqlStore.Entry> entry) {
    return entry.map(scanner::row).filter(row -> row.compute(where).isTrue()).map(change);
  }

  /// Writes the collected changes, which are in key order, and then the remaining rows, each on its
  /// own. If the call's budget runs out, the result has a cursor to continue from.
  private CallResult rowByRow(List<SqlStore.Change> collected, NonAtomicReason why)
      throws InterruptedException {
    long changed = 0;
    // Finding them may have spent the budget, and under a low quota they take more than one call.
    var writing = new CallBudget(CallBudget.ROWS_READ_MAX);
    for (List<SqlStore.Change> some :
        collected.stream().gather(Gatherers.windowFixed(store.changesAtOnce())).toList()) {
      if (writing.isSpent()) {
        return resumeAt(some.getFirst().key(), changed, why);
      }
      changed += writeEach(some);
    }
    for (var some = next(); !some.isEmpty(); some = next()) {
      changed += writeEach(some);
    }
    return scanner.isAtEnd()
        ? CallResult.lastOfRowByRow(changed, why)
        : resumeAt(scanner.cursor(0, List.of()).position(), changed, why);
  }

  private CallResult resumeAt(Bytes key, long changed, NonAtomicReason why) {
    long undecided = scanner.cursor(0, List.of()).undecided();
    var next = new Cursor(key, 0, List.of(), undecided, new IsolationState.RowByRow(why));
    return new CallResult(List.of(), List.of(), changed, next);
  }

  private List<SqlStore.Change> next() throws InterruptedException {
    List<SqlStore.Change> changes = new ArrayList<>();
    long bytes = 0;
    while (changes.size() < store.changesAtOnce()
        && bytes < CallBudget.PAGE_BYTES
        && scanner.next() instanceof Row row) {
      changes.add(change.apply(row));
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
      Optional<SqlStore.Change> reread = changeOf(store.get(key).stream().findFirst());
      if (reread.isEmpty() || store.write(List.of(reread.get())).isEmpty()) {
        return reread.isPresent();
      }
    }
  }
}
