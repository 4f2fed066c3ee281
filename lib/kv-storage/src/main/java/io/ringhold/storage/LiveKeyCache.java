package io.ringhold.storage;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.ScannedSpans.Span;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.EntryCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells the writer of a [Shard] which keys have a value, without making it pass deleted keys or
/// read large values again and again. Other threads can do the reading for it beforehand.
///
/// Each write invalidates its keys, so the answers are always those of the store. They do not
/// depend on what is cached, only the time that they take does. No question may be about a time
/// before the shard's last log entry, because compactions drop what had expired by then.
public final class LiveKeyCache {
  /// Reading an entry costs one unit, plus one for each this many bytes. Costs guide eviction.
  private static final int BYTES_PER_COST = 256;

  /// A long scan is done in parts that read about this many small entries, in a few milliseconds.
  private static final long COST_PER_SCAN = 16_384;

  /// One part of a scan ends at this many bytes of keys, as the memory budget sees them only then.
  private static final int KEY_BYTES_PER_SCAN = 32 << 10;

  /// [#get] caches a lookup only if its read cost is at least this, which takes a 16 KiB entry.
  private static final long CACHED_GET_COST_MIN = 64;

  /// A read of the store that is under way, and the keys of its range that were written since.
  private record Read(Bytes from, Bytes to, List<Bytes> written) {}

  private final Shard store;
  private final LiveKeyBudget budget;

  // This object's monitor guards both. It is never held while the store is read.
  private final ScannedSpans spans;
  private final Set<Read> reads = Collections.newSetFromMap(new IdentityHashMap<>());

  /// If false, nothing is cached or being read, so the shard's writer need not take the monitor.
  private volatile boolean isUsed;

  LiveKeyCache(Shard store, LiveKeyBudget budget, ScannedSpans spans) {
    this.store = store;
    this.budget = budget;
    this.spans = spans;
  }

  /// Returns a key's metadata, or null if it is absent or expired. For the shard's writer thread.
  public @Nullable LiveKey get(Bytes key, long nowMs) {
    if (isUsed && cached(key, nowMs, nowMs) instanceof Span span) {
      return span.liveAt(nowMs) instanceof LiveKey live && live.key().equals(key) ? live : null;
    }
    Span span = lookUp(key);
    if (span.cost() >= CACHED_GET_COST_MIN) {
      var _ = readAndCache(key, span.to(), () -> List.of(span));
    }
    return span.liveAt(nowMs);
  }

  /// Returns up to `limit` unexpired keys from the start of a range. For the shard's writer thread.
  ///
  /// @param range must have an end
  public List<LiveKey> first(KeyRange range, int limit, long nowMs) {
    List<LiveKey> found = new ArrayList<>();
    walk(range, limit, nowMs, nowMs, () -> true, found::add);
    return found;
  }

  /// Caches a key's metadata, or its absence, for a later [#get]. Any thread may call this.
  public void prefetch(Bytes key, long nowMs) {
    if (cached(key, nowMs, store.applied().timestampMs()) == null) {
      var _ = readAndCache(key, key.next(), () -> List.of(lookUp(key)));
    }
  }

  /// Caches the first `limit` live keys of a range for a later [#first]. Any thread may call this.
  ///
  /// @param goesOn polled every few milliseconds; false stops the scan, and its results stay cached
  public void prefetch(KeyRange range, int limit, long nowMs, BooleanSupplier goesOn) {
    walk(range, limit, nowMs, store.applied().timestampMs(), goesOn, _ -> {});
  }

  private void walk(
      KeyRange range,
      int limit,
      long nowMs,
      long pastMs,
      BooleanSupplier goesOn,
      Consumer<LiveKey> visitor) {
    Bytes end = requireNonNull(range.to());
    int found = 0;
    Bytes at = range.from();
    while (found < limit && at.compareTo(end) < 0 && goesOn.getAsBoolean()) {
      List<Span> next =
          cached(at, nowMs, pastMs) instanceof Span span
              ? List.of(span)
              : scanGap(at, end, limit - found, nowMs);
      for (Span span : next) {
        if (span.liveAt(nowMs) instanceof LiveKey live && live.key().compareTo(end) < 0) {
          visitor.accept(live);
          found++;
        }
        at = span.to();
      }
    }
  }

  private synchronized @Nullable Span cached(Bytes key, long nowMs, long pastMs) {
    return spans.at(key, nowMs, pastMs);
  }

  private List<Span> scanGap(Bytes from, Bytes end, int limit, long nowMs) {
    Bytes to;
    synchronized (this) {
      to = spans.nextFrom(from, end);
    }
    return readAndCache(from, to, () -> scan(from, to, limit, nowMs));
  }

  /// Returns what `reader` reads of the key range, and caches it except for keys written meanwhile.
  private List<Span> readAndCache(Bytes from, Bytes to, Supplier<List<Span>> reader) {
    var read = new Read(from, to, new ArrayList<>());
    synchronized (this) {
      reads.add(read);
      isUsed = true;
    }
    List<Span> found = List.of();
    try {
      found = reader.get();
      return found;
    } finally {
      synchronized (this) {
        reads.remove(read);
        found.forEach(spans::put);
        read.written().forEach(spans::invalidate);
      }
      budget.evict();
    }
  }

  private Span lookUp(Bytes key) {
    var entry = new Entry();
    return store.get(key.array(), entry)
        ? new Span(key, key.next(), LiveKey.of(key, entry), Long.MIN_VALUE, cost(entry))
        : new Span(key, key.next(), null, Long.MIN_VALUE, 1);
  }

  /// Scans from `from` until `to`, `limit` live keys or a work limit is reached. Returns the part
  /// scanned as adjacent key ranges, in each of which only the last key can have a value.
  private List<Span> scan(Bytes from, Bytes to, int limit, long nowMs) {
    List<Span> found = new ArrayList<>();
    Bytes at = from;
    long validFromMs = Long.MIN_VALUE;
    long cost = 0;
    long costOfAll = 0;
    long keyBytes = 0;
    try (Snapshot snapshot = store.snapshot()) {
      EntryCursor entries = snapshot.entries(new KeyRange(from, to));
      while (entries.next()) {
        cost += cost(entries);
        costOfAll += cost(entries);
        boolean isLive = !entries.tombstone() && !entries.isExpired(nowMs);
        if (entries.isExpired(nowMs)) {
          validFromMs = Math.max(validFromMs, entries.expiresAtMs());
        }
        if (isLive || costOfAll >= COST_PER_SCAN) {
          Bytes key = Bytes.wrap(entries.copyOfKey());
          found.add(
              new Span(
                  at, key.next(), isLive ? LiveKey.of(key, entries) : null, validFromMs, cost));
          at = found.getLast().to();
          keyBytes += key.length();
          if (found.size() == limit
              || costOfAll >= COST_PER_SCAN
              || keyBytes >= KEY_BYTES_PER_SCAN
              || at.equals(to)) {
            return found;
          }
          validFromMs = Long.MIN_VALUE;
          cost = 0;
        }
      }
    } catch (IOException e) {
      throw StorageException.of(e, "scanning");
    }
    found.add(new Span(at, to, null, validFromMs, cost + 1));
    return found;
  }

  private static long cost(Entry entry) {
    return 1L + entry.bytes() / BYTES_PER_COST;
  }

  long bytes() {
    return spans.bytes();
  }

  long lowestRank() {
    return spans.lowestRank();
  }

  synchronized void evictLowest() {
    spans.evictLowest();
  }

  void leaveBudget() {
    budget.remove(this);
  }

  /// Invalidates the keys of a batch. The writer calls this after the batch has become visible.
  void invalidate(WriteBatch batch) {
    if (!isUsed || batch.size() == 0) {
      return;
    }
    long bytesBefore = bytes();
    synchronized (this) {
      batch.forEach((key, _, _) -> {
        spans.invalidate(key);
        for (Read read : reads) {
          if (read.from().compareTo(key) <= 0 && key.compareTo(read.to()) < 0) {
            read.written().add(key);
          }
        }
      });
      isUsed = !spans.isEmpty() || !reads.isEmpty();
    }
    // A write can divide a span into two.
    if (bytes() > bytesBefore) {
      budget.evict();
    }
  }
}
