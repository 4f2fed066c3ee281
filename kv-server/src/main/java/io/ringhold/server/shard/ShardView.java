package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import io.ringhold.txn.TxnWrite;
import io.ringhold.txn.TxnWriteResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A read snapshot of a shard between two log entries. It serves gets and scans until it is closed.
public final class ShardView implements AutoCloseable {
  /// A keys-only page ends after skipping this many value bytes; few, as a scan asks all shards.
  private static final int OMITTED_BYTES_PER_PAGE = 1 << 20;

  private static final int BYTES_PER_LEASED_KEY = 48;

  private final AtomicLong amendedBytes = new AtomicLong();
  private final int shard;
  private final Snapshot snapshot;
  private final Set<Bytes> leased;

  /// The rows that the view shows in place of the stored ones. An empty value hides its key.
  private final NavigableMap<Bytes, Optional<QueryResult.Row>> amended =
      new ConcurrentSkipListMap<>();

  ShardView(int shard, Snapshot snapshot, Set<Bytes> leased) {
    this.shard = shard;
    this.snapshot = snapshot;
    this.leased = leased;
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  /// Returns roughly how much heap the view holds, without the memtables.
  public long bytes() {
    return (long) leased.size() * BYTES_PER_LEASED_KEY + amendedBytes.get();
  }

  /// Adds a transaction's write that committed before this snapshot, but was applied after it.
  public void amend(TxnWrite write, TxnWriteResult written) {
    Optional<Bytes> shown =
        Optional.ofNullable(write.value()).filter(_ -> written.expiresAtMs() > nowMs());
    amendedBytes.addAndGet(shown.map(Bytes::length).orElse(0));
    amended.put(
        write.key(),
        shown.map(value ->
            new QueryResult.Row(
                write.key(), value, written.version(), written.expiresAtMs(), false)));
  }

  void showExpired(Bytes key, Versioned value) {
    amended.put(
        key,
        Optional.of(
            new QueryResult.Row(key, value.value(), value.version(), value.expiresAtMs(), false)));
  }

  QueryResult.Value get(Bytes key) {
    if (amended.get(key) instanceof Optional<QueryResult.Row> shown) {
      return new QueryResult.Value(
          receipt(),
          shown
              .map(row -> new Versioned(row.value(), row.version(), row.expiresAtMs()))
              .orElse(null));
    }
    return new QueryResult.Value(receipt(), Versioned.living(snapshot.get(key), nowMs()));
  }

  public QueryResult.Page page(Query.Scan scan) {
    Deque<QueryResult.Row> added = added(scan);
    List<QueryResult.Row> rows = new ArrayList<>();
    long bytes = 0;
    long omittedBytes = 0;
    try (Cursor cursor = snapshot.scan(scan.range(), scan.direction(), nowMs())) {
      boolean more = cursor.next();
      while ((more || !added.isEmpty())
          && rows.size() < scan.rows()
          && bytes < scan.bytes()
          && omittedBytes < OMITTED_BYTES_PER_PAGE) {
        QueryResult.Row row;
        if (!more || (!added.isEmpty() && precedes(added.getFirst(), cursor, scan.direction()))) {
          row = added.removeFirst();
        } else {
          row = stored(cursor, scan.arc());
          more = cursor.next();
        }
        if (row != null) {
          rows.add(scan.keysOnly() ? row.withoutValues() : row);
          bytes += rows.getLast().bytes();
          omittedBytes += rows.getLast().omittedBytes();
        }
      }
      return new QueryResult.Page(receipt(), rows, more || !added.isEmpty());
    }
  }

  private Deque<QueryResult.Row> added(Query.Scan scan) {
    KeyRange range = scan.range();
    var within =
        range.to() instanceof Bytes to
            ? amended.subMap(range.from(), to)
            : amended.tailMap(range.from());
    Deque<QueryResult.Row> rows = new ArrayDeque<>();
    within.values().forEach(row -> row.ifPresent(rows::add));
    return scan.direction() == Direction.FORWARD ? rows : rows.reversed();
  }

  private static boolean precedes(QueryResult.Row row, Cursor cursor, Direction direction) {
    return (row.key().compareTo(cursor.key()) < 0) == (direction == Direction.FORWARD);
  }

  private QueryResult.@Nullable Row stored(Cursor cursor, Arc arc) {
    Bytes key = cursor.key();
    return StorageKeys.isIn(arc, key) && !amended.containsKey(key)
        ? new QueryResult.Row(
            key, cursor.value(), cursor.version(), cursor.expiresAtMs(), leased.contains(key))
        : null;
  }

  private long nowMs() {
    return snapshot.position().timestampMs();
  }

  private Receipt receipt() {
    return new Receipt(shard, snapshot.position().term(), snapshot.position().index());
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
