package io.ringhold.server.raft.replica;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.RangeEstimator;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts the keys and bytes of one keyspace in one replica. It caches counts by range and scans
/// only the gaps. A write corrects or evicts the count of its range, so each count is exact.
public final class KeyspaceCounter {
  private static final int PAGE_ROWS = 1_000;
  private static final int PAGE_BYTES = 4 << 20;

  /// The most cached ranges, to bound the memory. At this number, small adjacent ranges are merged.
  private static final int RANGES_MAX = 512;

  /// A full scan is cheap, about a second's work, within both this limit and [#CHEAP_BYTES_MAX].
  private static final long CHEAP_ENTRIES_MAX = 1_000_000;

  private static final long CHEAP_BYTES_MAX = 256 << 20;

  private final Arc arc;
  private final Bytes start;
  private final Bytes end;
  private final Supplier<Snapshot> snapshots;

  /// The lock for counting a page. Writes never take it, so they never wait for a scan.
  private final Object reading = new Object();

  /// The cached counts by first key. This object's lock guards them and the two fields below.
  private final NavigableMap<Bytes, RangeCount> ranges = new TreeMap<>();

  // No key between these two has been written since the last scan began.
  private Bytes scanFrom = Bytes.EMPTY;
  private Bytes unchangedTo = Bytes.EMPTY;

  KeyspaceCounter(int keyspaceId, Arc arc, Supplier<Snapshot> snapshots) {
    this.arc = arc;
    this.start = StorageKeys.prefix(keyspaceId);
    this.end = Objects.requireNonNull(start.successorOfPrefix());
    this.snapshots = snapshots;
  }

  Arc arc() {
    return arc;
  }

  /// Whether this result of [#page] reaches the end of the keyspace.
  public boolean isLast(RangeCount page) {
    return page.to().equals(end);
  }

  /// Whether an exact count reads little: cached counts cover all keys, or the keyspace's tables
  /// are within the limits on both entries and bytes.
  ///
  /// @throws io.ringhold.storage.StorageException if the store is closed or damaged
  public boolean isCheap(long nowMs) {
    if (remembered(start, nowMs) instanceof RangeCount known && isLast(known)) {
      return true;
    }
    try (Snapshot snapshot = snapshots.get()) {
      RangeEstimator stored = snapshot.estimator(new KeyRange(start, end));
      return stored.tableEntries() <= CHEAP_ENTRIES_MAX && stored.tableBytes() <= CHEAP_BYTES_MAX;
    }
  }

  /// Estimates the keyspace's size from a sample of `blocks` table blocks. Nothing is cached.
  ///
  /// @throws io.ringhold.storage.StorageException if the store is closed or damaged
  public RangeCount estimate(int blocks, long nowMs) {
    try (Snapshot snapshot = snapshots.get()) {
      RangeEstimator.Estimate found =
          snapshot
              .estimator(new KeyRange(start, end))
              .estimate(
                  entry ->
                      arc.equals(Arc.ALL) || StorageKeys.isIn(arc, Bytes.wrap(entry.copyOfKey())),
                  nowMs,
                  blocks);
      // The id of the keyspace, with which a stored key begins, does not count.
      long bytes = Math.max(0, found.bytes() - found.keys() * start.length());
      return new RangeCount(
          start, end, new KeyspaceSize(bytes, found.keys()), nowMs, found.expiresAtMs());
    }
  }

  /// Counts keys and bytes from `from` on: all that is cached from there, or else one short scan.
  ///
  /// @throws io.ringhold.storage.StorageException if the store is closed or damaged
  public RangeCount page(Bytes from, long nowMs) {
    synchronized (reading) {
      if (remembered(from, nowMs) instanceof RangeCount known) {
        return known;
      }
      RangeCount scanned = scan(from, beginScan(from), nowMs);
      endScan(scanned);
      return scanned;
    }
  }

  private synchronized @Nullable RangeCount remembered(Bytes from, long nowMs) {
    RangeCount sum = null;
    for (RangeCount next = ranges.get(from);
        next != null && next.holdsAt(nowMs);
        next = ranges.get(next.to())) {
      sum = sum == null ? next : sum.then(next);
    }
    return sum;
  }

  /// Starts to watch for writes from this key to the next cached range, and returns that end key.
  private synchronized Bytes beginScan(Bytes from) {
    if (rangeOf(from) instanceof RangeCount outdated) {
      ranges.remove(outdated.from());
    }
    scanFrom = from;
    unchangedTo = Objects.requireNonNullElse(ranges.higherKey(from), end);
    return unchangedTo;
  }

  private RangeCount scan(Bytes from, Bytes to, long nowMs) {
    var count = new RangeCount(from, to, KeyspaceSize.NONE, nowMs, Versioned.NEVER);
    try (Snapshot snapshot = snapshots.get();
        Cursor cursor = snapshot.scan(new KeyRange(from, to), Direction.FORWARD, nowMs)) {
      for (int rows = 0; cursor.next(); rows++) {
        Bytes key = cursor.key();
        if (rows == PAGE_ROWS || count.size().bytes() >= PAGE_BYTES) {
          return count.endingAt(key);
        }
        if (StorageKeys.isIn(arc, key)) {
          count = count.with(key, cursor.current().valueLength(), cursor.expiresAtMs());
        }
      }
    }
    return count;
  }

  private synchronized void endScan(RangeCount scanned) {
    if (ranges.size() == RANGES_MAX) {
      joinSmallRanges();
    }
    if (scanned.to().compareTo(unchangedTo) <= 0 && ranges.size() < RANGES_MAX) {
      ranges.put(scanned.from(), scanned);
    }
  }

  private void joinSmallRanges() {
    long bytes = ranges.values().stream().mapToLong(range -> range.size().bytes()).sum();
    RangeCount left = null;
    for (RangeCount right : List.copyOf(ranges.values())) {
      if (left != null
          && left.to().equals(right.from())
          && left.size().bytes() + right.size().bytes() <= 3 * bytes / RANGES_MAX) {
        left = left.then(right);
        ranges.remove(right.from());
        ranges.put(left.from(), left);
      } else {
        left = right;
      }
    }
  }

  /// Corrects or evicts the cached count of a key's range. Call it before the key is written.
  ///
  /// @param correction returns the range's count after the write, or empty if that is unknown
  synchronized void beforeWrite(Bytes key, Function<RangeCount, Optional<RangeCount>> correction) {
    if (key.compareTo(scanFrom) >= 0 && key.compareTo(unchangedTo) < 0) {
      unchangedTo = key;
    }
    if (rangeOf(key) instanceof RangeCount range && StorageKeys.isIn(arc, key)) {
      correction
          .apply(range)
          .ifPresentOrElse(
              next -> ranges.put(range.from(), next), () -> ranges.remove(range.from()));
    }
  }

  private @Nullable RangeCount rangeOf(Bytes key) {
    var floor = ranges.floorEntry(key);
    return floor != null && key.compareTo(floor.getValue().to()) < 0 ? floor.getValue() : null;
  }
}
