package io.ringhold.server.available;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.ringhold.available.Actor;
import io.ringhold.available.ChangePosition;
import io.ringhold.available.Range;
import io.ringhold.available.ReplicaStore;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.available.Siblings;
import io.ringhold.available.SiblingsCodec;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.LocalStore;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.io.ReadMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Stores one replica's rows in the [AvailableStorage]. docs/reference/formats.md shows its keys.
///
/// @param prefix the prefix of all the replica's keys
/// @param sizes is told how large each row is that is written or scanned
record ReplicaRowStore(AvailableStorage storage, Bytes prefix, RowSizeEstimator sizes)
    implements ReplicaStore {
  static final int PREFIX_BYTES = 2 * Integer.BYTES + Long.BYTES;

  private static final byte COUNTER = 0;
  private static final byte SEEN = 1;
  private static final byte SIBLINGS = 2;
  private static final byte INDEX = 3;
  private static final byte REMOVED = 4;
  private static final Bytes PRESENT = Bytes.wrap(new byte[1]);

  /// Returns a replica's key prefix. It includes the epoch in which the replica was placed here, so
  /// a shard that leaves this disk and returns does not see its old rows.
  static Bytes prefix(ShardId id, Actor actor) {
    return Bytes.wrap(
        ByteBuffer.allocate(PREFIX_BYTES)
            .putInt(id.keyspaceId())
            .putInt(id.shard())
            .putLong(actor.incarnation())
            .array());
  }

  private Bytes key(byte kind, Bytes key) {
    return Bytes.wrap(
        ByteBuffer.allocate(PREFIX_BYTES + 1 + key.length())
            .put(prefix.array())
            .put(kind)
            .put(key.array())
            .array());
  }

  private Bytes indexKey(int leaf, Bytes key) {
    return key(INDEX, Bytes.wrap(Ints.toByteArray(leaf)).concat(key));
  }

  private static Bytes tail(Bytes key, int from) {
    return key.slice(from, key.length());
  }

  @Override
  public @Nullable Siblings get(Bytes key) {
    return storage.get(key(SIBLINGS, key)) instanceof Bytes row
        ? SiblingsCodec.decode(key, row.array())
        : null;
  }

  @Override
  public void put(int leaf, Bytes key, Siblings siblings) {
    overwrite(key, siblings);
    storage.put(indexKey(leaf, key), PRESENT);
  }

  @Override
  public void overwrite(Bytes key, Siblings siblings) {
    byte[] row = SiblingsCodec.encode(key, siblings);
    sizes.saw(key, row.length);
    storage.put(key(SIBLINGS, key), Bytes.wrap(row));
  }

  @Override
  public void remove(int leaf, Bytes key) {
    storage.delete(key(SIBLINGS, key));
    storage.delete(indexKey(leaf, key));
    long expiresAtMs = System.currentTimeMillis() + ChangedRows.REMOVALS_KEPT.toMillis();
    storage.put(key(REMOVED, key), PRESENT, expiresAtMs);
  }

  @Override
  public Reply.Changes changes(ChangePosition.Mark after, Bytes from) {
    try (Snapshot snapshot = storage.snapshot()) {
      return changes(snapshot, after, from);
    }
  }

  private Reply.Changes changes(Snapshot snapshot, ChangePosition.Mark after, Bytes from) {
    return new ChangedRows(key(SIBLINGS, Bytes.EMPTY), key(REMOVED, Bytes.EMPTY))
        .list(snapshot, after, from, System.currentTimeMillis());
  }

  @Override
  public List<Bytes> keys(int leaf) {
    Bytes start = indexKey(leaf, Bytes.EMPTY);
    List<Bytes> keys = new ArrayList<>();
    storage.scan(
        KeyRange.prefix(start), Direction.FORWARD, (key, _) -> keys.add(tail(key, start.length())));
    return keys;
  }

  @Override
  public void scan(Range range, BiPredicate<Bytes, Siblings> visitor) {
    storage.scan(
        rowsOf(range),
        directionOf(range),
        (stored, row) -> {
          Bytes key = tail(stored, PREFIX_BYTES + 1);
          sizes.saw(key, row.length());
          return visitor.test(key, SiblingsCodec.decode(key, row.array()));
        });
  }

  private KeyRange rowsOf(Range range) {
    Bytes end = range.keys().to() instanceof Bytes to ? key(SIBLINGS, to) : key(INDEX, Bytes.EMPTY);
    return new KeyRange(key(SIBLINGS, range.keys().from()), end);
  }

  private static Direction directionOf(Range range) {
    return range.reverse() ? Direction.REVERSE : Direction.FORWARD;
  }

  @Override
  public boolean prefetch(int leaf, Runnable then) {
    return storage.start(
        new RowPrefetch(store -> rowsOfLeaf(store, leaf, Bytes.EMPTY), ReadMode.WAITING),
        _ -> then.run());
  }

  /// Returns a prefetch of these keys' rows that waits for the disk, however busy that is.
  RowPrefetch prefetchOf(Collection<Bytes> keys) {
    return new RowPrefetch(
        _ -> keys.stream().map(key -> key(SIBLINGS, key)).toList(), ReadMode.WAITING);
  }

  /// Returns the prefetch for answering a request, or null if that reads no row.
  @Nullable RowPrefetch prefetchOf(Request request) {
    return switch (request) {
      // A refusal would leave the client in doubt about a write that was not made.
      case Request.Issue issue -> prefetchOf(List.of(issue.key()));
      case Request.Merge merge -> prefetchOfKey(merge.key());
      case Request.Get(var key) -> prefetchOfKey(key);
      case Request.GetDigest(var key) -> prefetchOfKey(key);
      // A leaf has many rows. Behind the reads of clients, they would make the whole call time out.
      case Request.GetPage page ->
          new RowPrefetch(store -> rowsOfLeaf(store, page.leaf(), page.from()), ReadMode.WAITING);
      case Request.GetRange page ->
          new RowPrefetch(store -> passPage(store, page), ReadMode.REFUSABLE);
      case Request.GetChanges page ->
          new RowPrefetch(store -> passChanges(store, page), ReadMode.REFUSABLE);
      case Request.GetKeys(var keys) -> prefetchOf(keys);
      case Request.Reserve _, Request.GetStatus _, Request.GetHashes _ -> null;
    };
  }

  private RowPrefetch prefetchOfKey(Bytes key) {
    return new RowPrefetch(_ -> List.of(key(SIBLINGS, key)), ReadMode.REFUSABLE);
  }

  private List<Bytes> rowsOfLeaf(LocalStore store, int leaf, Bytes from) {
    Bytes start = indexKey(leaf, Bytes.EMPTY);
    var index = new KeyRange(indexKey(leaf, from), start.successorOfPrefix());
    List<Bytes> rows = new ArrayList<>();
    AvailableStorage.scan(
        store,
        index,
        Direction.FORWARD,
        (key, _) -> rows.add(key(SIBLINGS, tail(key, start.length()))));
    return rows;
  }

  /// Reads a scan page's rows and the next row into the cache. Returns no keys for further reads.
  private List<Bytes> passPage(LocalStore store, Request.GetRange page) {
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor = snapshot.scan(rowsOf(page.range()), directionOf(page.range()))) {
      long bytes = 0;
      for (int rows = 0;
          cursor.next() && rows < page.keysMax() && bytes <= Reply.Page.BYTES;
          rows++) {
        bytes += cursor.current().valueLength();
      }
    }
    return List.of();
  }

  /// Reads the rows of a page of changes into the cache. Returns no keys for further reads.
  private List<Bytes> passChanges(LocalStore store, Request.GetChanges page) {
    try (Snapshot snapshot = store.snapshot()) {
      var _ = changes(snapshot, page.after(), page.from());
    }
    return List.of();
  }

  @Override
  public long counter() {
    return storage.get(key(COUNTER, Bytes.EMPTY)) instanceof Bytes row
        ? Longs.fromByteArray(row.array())
        : 0;
  }

  @Override
  public void saveCounter(long counter) {
    storage.put(key(COUNTER, Bytes.EMPTY), Bytes.wrap(Longs.toByteArray(counter)));
  }

  @Override
  public VersionVector seen() {
    return storage.get(key(SEEN, Bytes.EMPTY)) instanceof Bytes row
        ? SiblingsCodec.decodeVector(row.array())
        : VersionVector.EMPTY;
  }

  @Override
  public void saveSeen(VersionVector seen) {
    storage.put(key(SEEN, Bytes.EMPTY), Bytes.wrap(SiblingsCodec.encode(seen)));
  }
}
