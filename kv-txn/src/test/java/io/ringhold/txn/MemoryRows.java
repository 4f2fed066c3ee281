package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A store in memory. Like a real one, it still has the rows of keys that a split gave away.
final class MemoryRows implements Rows {
  private final Set<Bytes> keys;
  private final Consumer<Change> watcher;
  private final Map<Bytes, Value> values = new HashMap<>();
  private final NavigableMap<Row.Name, Row> rows = new TreeMap<>();
  private long version;

  MemoryRows(Collection<Bytes> keys, Consumer<Change> watcher) {
    this.keys = new HashSet<>(keys);
    this.watcher = watcher;
  }

  MemoryRows copyFor(Collection<Bytes> owned) {
    var copy = new MemoryRows(owned, watcher);
    copy.values.putAll(values);
    copy.rows.putAll(rows);
    copy.version = version;
    return copy;
  }

  List<Row> own() {
    return rows.values().stream().filter(row -> owns(row.key())).toList();
  }

  void removeIf(Predicate<Row> lost) {
    rows.values().removeIf(lost);
  }

  long version() {
    return version;
  }

  @Override
  public boolean owns(Bytes key) {
    return keys.contains(key);
  }

  @Override
  public @Nullable Value value(Bytes key) {
    return values.get(key);
  }

  @Override
  public void write(Write write, TxnId txn, long timeMs) {
    var change = new Change(write, ++version, txn, timeMs);
    values.compute(write.key(), (_, _) -> change.value());
    watcher.accept(change);
  }

  @Override
  public @Nullable Row get(Row.Name name) {
    return rows.get(name);
  }

  @Override
  public void put(Row row) {
    rows.put(row.name(), row);
  }

  @Override
  public void remove(Row.Name name) {
    rows.remove(name);
  }

  @Override
  public void scan(long issuedAfterMs, Predicate<Row> visitor) {
    for (Row row : rows.values()) {
      if (row.attempt().txn().issuedAtMs() > issuedAfterMs
          && owns(row.key())
          && !visitor.test(row)) {
        return;
      }
    }
  }
}
