package io.ringhold.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// A keyspace in memory, with small pages.
class MemoryStore implements SqlStore {
  final NavigableMap<Bytes, Entry> entries = new TreeMap<>();
  private long version;
  long rowsRead;
  final List<String> notices = new ArrayList<>();

  /// How many rows each write has changed.
  final List<Integer> writes = new ArrayList<>();

  boolean hasTransactions = true;
  int rowsAgainMax = Integer.MAX_VALUE;
  boolean hasSnapshots = true;
  final List<NavigableMap<Bytes, Entry>> snapshots = new ArrayList<>();
  final RuntimeException snapshotEnded = new IllegalStateException("the snapshot has ended");
  private int endedSnapshots;
  private String snapshot = "";

  void put(String key, String value) {
    entries.put(Bytes.utf8(key), new Entry(Bytes.utf8(key), Bytes.utf8(value), ++version, 0));
  }

  @Override
  public List<Entry> get(Bytes key) {
    return Optional.ofNullable(read().get(key)).stream().toList();
  }

  @Override
  public Pages scan(KeyRange range, boolean reverse) {
    var found =
        range.to() instanceof Bytes to
            ? read().subMap(range.from(), true, to, false)
            : read().tailMap(range.from(), true);
    var pages =
        (reverse ? found.descendingMap() : found)
            .values().stream().gather(Gatherers.windowFixed(7)).toList().iterator();
    return () -> pages.hasNext() ? pages.next() : List.of();
  }

  private NavigableMap<Bytes, Entry> read() {
    if (!snapshot.isEmpty() && Integer.parseInt(snapshot) < endedSnapshots) {
      throw snapshotEnded;
    }
    return snapshot.isEmpty() ? entries : snapshots.get(Integer.parseInt(snapshot));
  }

  @Override
  public void readSnapshot(String snapshot) {
    this.snapshot = snapshot.isEmpty() ? Integer.toString(snapshots.size()) : snapshot;
    if (snapshot.isEmpty()) {
      snapshots.add(new TreeMap<>(entries));
    }
  }

  void endSnapshots() {
    endedSnapshots = snapshots.size();
  }

  @Override
  public boolean hasSnapshots() {
    return hasSnapshots;
  }

  @Override
  public boolean releaseSnapshotIfLost(RuntimeException failure) {
    return failure.equals(snapshotEnded);
  }

  @Override
  public String snapshot() {
    return snapshot;
  }

  @Override
  public List<Optional<Entry>> getAgain(List<Bytes> keys) {
    return keys.stream().limit(7).map(key -> get(key).stream().findFirst()).toList();
  }

  @Override
  public boolean canGetAgain(int rows, long bytes) {
    return rows <= rowsAgainMax;
  }

  @Override
  public boolean hasTransactions() {
    return hasTransactions;
  }

  @Override
  public Optional<Change> writeAtomically(List<Change> changes) {
    Optional<Change> refused = changes.stream().filter(change -> !holds(change)).findFirst();
    if (refused.isEmpty()) {
      apply(changes);
    }
    return refused;
  }

  @Override
  public void awaitRetry() {}

  @Override
  public List<Change> write(List<Change> changes) {
    List<Change> refused = new ArrayList<>();
    changes.forEach(change -> writeAtomically(List.of(change)).ifPresent(refused::add));
    return refused;
  }

  private void apply(List<Change> changes) {
    writes.add(changes.size());
    for (Change change : changes) {
      if (change.value() instanceof Bytes value) {
        entries.put(change.key(), new Entry(change.key(), value, ++version, change.expiresAtMs()));
      } else {
        entries.remove(change.key());
      }
    }
  }

  @Override
  public int changesAtOnce() {
    return 10;
  }

  boolean holds(Change change) {
    return change.ifVersion() == Change.ANY
        || change.ifVersion()
            == get(change.key()).stream().findFirst().map(Entry::version).orElse(Change.ABSENT);
  }

  /// Runs one call. As on a node, only its cursor carries a snapshot to the next one.
  Sql.Result call(Sql.Call call, int rowsPerCall) throws InterruptedException {
    try {
      return Sql.run(call, _ -> this, new CallBudget(rowsPerCall));
    } finally {
      snapshot = "";
    }
  }

  /// Follows the cursors to the end. A statement that writes gives the number of changed rows.
  List<List<Value>> run(String statement, int rowsPerCall, Value... parameters)
      throws InterruptedException {
    List<List<Value>> rows = new ArrayList<>();
    long changed = 0;
    rowsRead = 0;
    notices.clear();
    for (String cursor = ""; ; ) {
      var call = new Sql.Call(statement, List.of(parameters), cursor);
      Sql.Result result = call(call, rowsPerCall);
      assertThat(result.read()).isLessThanOrEqualTo(rowsPerCall);
      rows.addAll(result.rows());
      notices.addAll(result.notices());
      changed += result.changed();
      rowsRead += result.read();
      cursor = result.cursor();
      if (cursor.isEmpty()) {
        return result.columns().isEmpty() ? List.of(List.of(new Value.Int(changed))) : rows;
      }
    }
  }

  String run(String statement, Value... parameters) throws InterruptedException {
    return run(statement, CallBudget.ROWS_READ_MAX, parameters).stream()
        .map(row ->
            row.stream()
                .map(value -> new String(value.bytes().array(), UTF_8))
                .collect(Collectors.joining("|")))
        .collect(Collectors.joining("; "));
  }
}
