package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayList;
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
final class MemoryRows implements TxnStorage {
  /// A test says what the server's leases would.
  final Set<Bytes> leases = new HashSet<>();

  final Set<Bytes> withAttachedKeys = new HashSet<>();
  final Set<Bytes> due = new HashSet<>();

  int lookUps;

  private final Set<Bytes> keys;
  private final long keepMs;
  private final Consumer<Change> watcher;
  private final Map<Bytes, Change> latest = new TreeMap<>();
  private final NavigableMap<Bytes, TxnRow> rows = new TreeMap<>();
  private final Map<List<Bytes>, TxnId> registered = new HashMap<>();
  private long version;
  private long nowMs;

  MemoryRows(Collection<Bytes> keys, long keepMs, Consumer<Change> watcher) {
    this.keys = new HashSet<>(keys);
    this.keepMs = keepMs;
    this.watcher = watcher;
  }

  MemoryRows copyWithout(Collection<Bytes> givenAway) {
    var copy = new MemoryRows(keys, keepMs, watcher);
    givenAway.forEach(copy.keys::remove);
    copy.latest.putAll(latest);
    copy.rows.putAll(rows);
    copy.registered.putAll(registered);
    copy.version = version;
    copy.nowMs = nowMs;
    return copy;
  }

  /// Drops what may be gone by then, and returns the changes whose values have expired.
  List<Change> advance(long shardTimeMs) {
    nowMs = Math.max(nowMs, shardTimeMs);
    rows.headMap(TxnCodec.firstName(nowMs - keepMs + 1)).values().removeIf(TxnRow::isFinished);
    List<Change> expired =
        latest.values().stream()
            .filter(change -> change.expiresAtMs() <= nowMs && owns(change.write().key()))
            .toList();
    expired.forEach(change -> latest.remove(change.write().key()));
    return expired;
  }

  List<TxnRow> own() {
    return rows.values().stream().filter(row -> owns(row.key())).toList();
  }

  void removeIf(Predicate<TxnRow> lost) {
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
    lookUps++;
    return latest.get(key) instanceof Change change && change.expiresAtMs() > nowMs
        ? change.value()
        : null;
  }

  @Override
  public @Nullable Value withoutBytes(Bytes key) {
    return value(key) instanceof Value value
        ? new Value(Bytes.EMPTY, value.version(), value.expiresAtMs())
        : null;
  }

  @Override
  public int count(KeyRange range, int atMost) {
    return (int)
        latest.keySet().stream()
            .filter(key -> Examples.isIn(range, key) && value(key) != null)
            .limit(atMost)
            .count();
  }

  @Override
  public boolean isLease(Bytes key) {
    return leases.contains(key);
  }

  @Override
  public boolean hasAttachedKeys(Bytes key) {
    return withAttachedKeys.contains(key);
  }

  @Override
  public boolean isDue(Bytes key) {
    return due.contains(key);
  }

  @Override
  public TxnWrite.Effect effect(TxnWrite.Edit edit) {
    Value old = value(edit.key());
    return switch (edit) {
      case TxnWrite.SetValue(var key, var value) ->
          new TxnWrite.Edited(key, value, 0, old == null ? Value.NEVER : old.expiresAtMs(), 0);
      case TxnWrite.SetTtl(var key, var ttlMs) ->
          old == null
              ? new TxnWrite.Impossible(0)
              : new TxnWrite.Edited(key, old.bytes(), ttlMs, Value.NEVER, 0);
      case TxnWrite.Increment(var key, var by, var _) -> {
        long sum = by + (old == null ? 0 : Long.parseLong(old.bytes().toString()));
        long expiresAtMs = old == null ? Value.NEVER : old.expiresAtMs();
        yield new TxnWrite.Edited(key, Bytes.utf8(Long.toString(sum)), 0, expiresAtMs, sum);
      }
    };
  }

  @Override
  public List<TxnWriteResult> write(List<TxnWrite> writes, TxnId txn, long timeMs) {
    List<TxnWriteResult> written = new ArrayList<>();
    for (TxnWrite write : writes) {
      long bornMs = Math.min(timeMs, nowMs);
      long expiresAtMs =
          switch (write) {
            case TxnWrite.Put put when put.ttlMs() != 0 -> bornMs + put.ttlMs();
            case TxnWrite.Edited edited ->
                edited.ttlMs() == 0 ? edited.expiresAtMs() : bornMs + edited.ttlMs();
            case TxnWrite _ -> Value.NEVER;
          };
      boolean existed = write instanceof TxnWrite.Delete && value(write.key()) != null;
      var change = new Change(write, ++version, expiresAtMs, txn, timeMs);
      latest.put(write.key(), change);
      watcher.accept(change);
      written.add(new TxnWriteResult(version, existed, expiresAtMs));
    }
    return written;
  }

  @Override
  public @Nullable TxnRow get(TxnRow.Name name) {
    return rows.get(TxnCodec.name(name));
  }

  @Override
  public void put(TxnRow row) {
    rows.put(TxnCodec.name(row.name()), row);
  }

  @Override
  public void remove(TxnRow.Name name) {
    rows.remove(TxnCodec.name(name));
  }

  @Override
  public @Nullable TxnId registered(Bytes key, Bytes anchor) {
    return registered.get(List.of(key, anchor));
  }

  @Override
  public void register(Bytes key, Bytes anchor, TxnId txn) {
    registered.put(List.of(key, anchor), txn);
  }

  @Override
  public void scan(long issuedFromMs, Consumer<TxnRow> visitor) {
    rows.tailMap(TxnCodec.firstName(issuedFromMs)).values().stream()
        .filter(row -> owns(row.key()))
        .forEach(visitor);
  }
}
