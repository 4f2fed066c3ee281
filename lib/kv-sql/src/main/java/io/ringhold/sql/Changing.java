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
record Changing(Store store, Reader reader, Expr where, Function<Row, Store.Change> change) {

  Step run(Carried carried) throws InterruptedException {
    return switch (carried) {
      case Carried.Matches earlier -> collect(earlier);
      case Carried.RowByRow(var why) -> rowByRow(List.of(), why);
      // An older node writes as it reads.
      case Carried.Nothing _ -> rowByRow(List.of(), NotAtomic.OLD_NODES);
      case Carried.Snapshot _ -> throw Cursor.foreign();
    };
  }

  private Step collect(Carried.Matches earlier) throws InterruptedException {
    // This node may not have heard yet what the node of the last call knew.
    boolean hasTransactions = store.hasTransactions() || !earlier.keys().isEmpty();
    List<Bytes> keys = new ArrayList<>(earlier.keys());
    List<Store.Change> found = new ArrayList<>();
    long bytesRead = earlier.bytes();
    long bytes = 0;
    Optional<NotAtomic> why = Optional.empty();
    while (why.isEmpty() && reader.next() instanceof Row row) {
      found.add(change.apply(row));
      keys.add(row.entry().key());
      bytesRead += row.entry().key().length() + (long) row.entry().value().length();
      bytes += found.getLast().bytes();
      why = NotAtomic.of(keys.size(), bytes, hasTransactions);
    }
    if (why.isEmpty() && !reader.isAtEnd()) {
      var matches = new Carried.Matches(keys, bytesRead);
      why = whyNotCarried(matches, hasTransactions);
      if (why.isEmpty()) {
        return new Step(List.of(), List.of(), 0, reader.cursor(0, List.of()).carrying(matches));
      }
    }
    List<Store.Change> before = again(earlier.keys());
    if (isTooLarge(before)) {
      return goOnAt(keys.getFirst(), 0, NotAtomic.TOO_LARGE);
    }
    List<Store.Change> all = Stream.concat(before.stream(), found.stream()).toList();
    if (why.isPresent() || isTooLarge(all)) {
      return rowByRow(all, why.orElse(NotAtomic.TOO_LARGE));
    }
    return atomically(all, keys);
  }

  private Optional<NotAtomic> whyNotCarried(Carried.Matches matches, boolean hasTransactions)
      throws InterruptedException {
    if (matches.keys().isEmpty()) {
      return Optional.empty();
    }
    if (!hasTransactions) {
      // An older node would go on with the cursor, and leave out the rows that it carries.
      return Optional.of(NotAtomic.OLD_NODES);
    }
    return store.canGetAgain(matches.keys().size(), matches.bytes())
            && matches.bytes() < Budget.BYTES_READ_MAX
            && matches.fitsIntoCursor()
        ? Optional.empty()
        : Optional.of(NotAtomic.TOO_LONG);
  }

  /// A conflict names one row, but others may have changed too. So all are read again.
  private Step atomically(List<Store.Change> first, List<Bytes> keys) throws InterruptedException {
    List<Store.Change> changes = first;
    while (!changes.isEmpty() && store.writeAtomically(changes).isPresent()) {
      store.awaitRetry();
      changes = again(keys);
      if (isTooLarge(changes)) {
        return goOnAt(keys.getFirst(), 0, NotAtomic.TOO_LARGE);
      }
    }
    return Step.atomic(changes.size());
  }

  /// The changes of the rows that still match. It stops early when they are too large.
  private List<Store.Change> again(List<Bytes> keys) throws InterruptedException {
    List<Store.Change> changes = new ArrayList<>();
    long bytes = 0;
    for (int next = 0; next < keys.size(); ) {
      for (Optional<Store.Entry> entry : store.getAgain(keys.subList(next, keys.size()))) {
        next++;
        if (changeOf(entry).orElse(null) instanceof Store.Change one) {
          changes.add(one);
          bytes += one.bytes();
          if (NotAtomic.of(changes.size(), bytes, true).isPresent()) {
            return changes;
          }
        }
      }
    }
    return changes;
  }

  private static boolean isTooLarge(List<Store.Change> changes) {
    long bytes = changes.stream().mapToLong(Store.Change::bytes).sum();
    return NotAtomic.of(changes.size(), bytes, true).isPresent();
  }

  private Optional<Store.Change> changeOf(Optional<Store.Entry> entry) {
    return entry.map(reader::row).filter(row -> row.compute(where).isTrue()).map(change);
  }

  /// @param collected in the order of their keys, which the reader has passed
  private Step rowByRow(List<Store.Change> collected, NotAtomic why) throws InterruptedException {
    long changed = 0;
    // Finding them may have spent the budget, and under a low quota they take more than one call.
    var writing = new Budget(Budget.ROWS_READ_MAX);
    for (List<Store.Change> some :
        collected.stream().gather(Gatherers.windowFixed(store.changesAtOnce())).toList()) {
      if (writing.isSpent()) {
        return goOnAt(some.getFirst().key(), changed, why);
      }
      changed += writeEach(some);
    }
    for (var some = next(); !some.isEmpty(); some = next()) {
      changed += writeEach(some);
    }
    return reader.isAtEnd()
        ? Step.lastOfRowByRow(changed, why)
        : goOnAt(reader.cursor(0, List.of()).position(), changed, why);
  }

  private Step goOnAt(Bytes key, long changed, NotAtomic why) {
    long undecided = reader.cursor(0, List.of()).undecided();
    var next = new Cursor(key, 0, List.of(), undecided, new Carried.RowByRow(why));
    return new Step(List.of(), List.of(), changed, next);
  }

  private List<Store.Change> next() throws InterruptedException {
    List<Store.Change> changes = new ArrayList<>();
    long bytes = 0;
    while (changes.size() < store.changesAtOnce()
        && bytes < Budget.PAGE_BYTES
        && reader.next() instanceof Row row) {
      changes.add(change.apply(row));
      bytes += changes.getLast().bytes();
    }
    return changes;
  }

  /// @return how many rows were changed
  private int writeEach(List<Store.Change> changes) throws InterruptedException {
    int changed = changes.size();
    for (Store.Change conflict : store.write(changes)) {
      if (!retry(conflict.key())) {
        changed--;
      }
    }
    return changed;
  }

  /// @return false if the row is gone or no longer matches
  private boolean retry(Bytes key) throws InterruptedException {
    while (true) {
      Optional<Store.Change> again = changeOf(store.get(key).stream().findFirst());
      if (again.isEmpty() || store.write(List.of(again.get())).isEmpty()) {
        return again.isPresent();
      }
    }
  }
}
