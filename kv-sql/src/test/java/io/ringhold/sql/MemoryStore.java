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
class MemoryStore implements Store {
  final NavigableMap<Bytes, Entry> entries = new TreeMap<>();
  private long version;
  long rowsRead;
  final List<String> notices = new ArrayList<>();

  void put(String key, String value) {
    entries.put(Bytes.utf8(key), new Entry(Bytes.utf8(key), Bytes.utf8(value), ++version, 0));
  }

  @Override
  public List<Entry> get(Bytes key) {
    return Optional.ofNullable(entries.get(key)).stream().toList();
  }

  @Override
  public Pages scan(KeyRange range, boolean reverse) {
    var found =
        range.to() instanceof Bytes to
            ? entries.subMap(range.from(), true, to, false)
            : entries.tailMap(range.from(), true);
    var pages =
        (reverse ? found.descendingMap() : found)
            .values().stream().gather(Gatherers.windowFixed(7)).toList().iterator();
    return () -> pages.hasNext() ? pages.next() : List.of();
  }

  @Override
  public List<Change> write(List<Change> changes) {
    List<Change> refused = new ArrayList<>();
    for (Change change : changes) {
      if (!holds(change)) {
        refused.add(change);
      } else if (change.value() instanceof Bytes value) {
        entries.put(change.key(), new Entry(change.key(), value, ++version, change.expiresAtMs()));
      } else {
        entries.remove(change.key());
      }
    }
    return refused;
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

  /// Follows the cursors to the end. A statement that writes gives the number of changed rows.
  List<List<Value>> run(String statement, int rowsPerCall, Value... parameters)
      throws InterruptedException {
    List<List<Value>> rows = new ArrayList<>();
    long changed = 0;
    rowsRead = 0;
    notices.clear();
    for (String cursor = ""; ; ) {
      var call = new Sql.Call(statement, List.of(parameters), cursor);
      Sql.Result result = Sql.run(call, _ -> this, new Budget(rowsPerCall));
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
    return run(statement, Budget.ROWS_READ_MAX, parameters).stream()
        .map(row ->
            row.stream()
                .map(value -> new String(value.bytes().array(), UTF_8))
                .collect(Collectors.joining("|")))
        .collect(Collectors.joining("; "));
  }
}
