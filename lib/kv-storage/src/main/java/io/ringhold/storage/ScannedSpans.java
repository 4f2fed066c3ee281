package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Holds the spans of keys that a [LiveKeyCache] has read. They never overlap. It is not
/// thread-safe, but any thread may ask for [#bytes] and [#lowestRank].
///
/// It ranks them for eviction by GreedyDual (Young, 1994): a span stays the longer, the more it
/// cost to read. So many cheap reads do not displace a span of a million deleted keys.
final class ScannedSpans {
  private static final int BYTES_AROUND_SPAN = 250;

  /// A write splits a cached key range in two if the range cost at least as much to read as this
  /// many small entries. A cheaper range is dropped whole.
  private static final long DIVIDED_COST_MIN = 16;

  /// The cap on a cached range's read cost, which could overflow as ranges are split and joined.
  private static final long COST_MAX = 1 << 24;

  /// Says that no key from `from` up to, but without, `to` has a value, except perhaps the last.
  ///
  /// @param last the key right before `to`, if that has a value
  /// @param validFromMs before this time, some of the other keys had not expired yet
  /// @param cost of reading it again, in small entries
  record Span(Bytes from, Bytes to, @Nullable LiveKey last, long validFromMs, long cost) {
    @Nullable LiveKey liveAt(long nowMs) {
      return last != null && nowMs < last.expiresAtMs() ? last : null;
    }

    private Span joinedWith(Span next) {
      long emptyFromMs = last == null ? validFromMs : Math.max(validFromMs, last.expiresAtMs());
      return new Span(
          from,
          next.to,
          next.last,
          Math.max(emptyFromMs, next.validFromMs),
          Math.min(COST_MAX, cost + next.cost));
    }

    private long bytes() {
      return BYTES_AROUND_SPAN + from.length() + (last == null ? 1L : 2L) * to.length();
    }
  }

  private record Ranked(Span span, long rank) {}

  private final NavigableMap<Bytes, Ranked> byFrom = new TreeMap<>();
  private final NavigableSet<Ranked> byRank =
      new TreeSet<>(Comparator.comparingLong(Ranked::rank).thenComparing(one -> one.span().from()));
  private final AtomicLong evictedRank;
  private final AtomicLong bytes = new AtomicLong();
  private volatile long lowestRank = Long.MAX_VALUE;

  /// @param evictedRank the highest rank that the engine's caches have evicted. A cached key
  ///   range's rank is this plus its read cost, and the lowest rank is evicted first
  ScannedSpans(AtomicLong evictedRank) {
    this.evictedRank = evictedRank;
  }

  long bytes() {
    return bytes.get();
  }

  /// Returns the rank of the cached key range to evict next, the lowest; [Long#MAX_VALUE] if empty.
  long lowestRank() {
    return lowestRank;
  }

  boolean isEmpty() {
    return byFrom.isEmpty();
  }

  /// Returns the cached key range that contains this key and is valid at `nowMs`, or null.
  ///
  /// @param pastMs a time before which no future lookup lies. A range whose keys have all expired
  ///   by then is merged with the cached range that follows it
  @Nullable Span at(Bytes key, long nowMs, long pastMs) {
    if (!(containing(key) instanceof Ranked found) || found.span().validFromMs() > nowMs) {
      return null;
    }
    Span span = found.span();
    while (byFrom.get(span.to()) instanceof Ranked next
        && span.joinedWith(next.span()) instanceof Span joined
        && joined.validFromMs() <= pastMs) {
      remove(next);
      span = joined;
    }
    if (!span.equals(found.span()) || found.rank() < evictedRank.get() + span.cost()) {
      remove(found);
      add(span);
    }
    return span;
  }

  /// Returns the start of the next cached key range after this key, or `end` if that comes first.
  Bytes nextFrom(Bytes key, Bytes end) {
    return byFrom.higherKey(key) instanceof Bytes next && next.compareTo(end) < 0 ? next : end;
  }

  void put(Span span) {
    cut(span.from(), span.to());
    add(span);
  }

  /// Cuts a key out of the cached key range that covers it, because the key was written.
  void invalidate(Bytes key) {
    if (containing(key) != null) {
      cut(key, key.next());
    }
  }

  private @Nullable Ranked containing(Bytes key) {
    Map.Entry<Bytes, Ranked> floor = byFrom.floorEntry(key);
    return floor != null && key.compareTo(floor.getValue().span().to()) < 0
        ? floor.getValue()
        : null;
  }

  private void cut(Bytes from, Bytes to) {
    Bytes first = containing(from) instanceof Ranked floor ? floor.span().from() : from;
    for (Ranked overlapping : byFrom.subMap(first, to).values().toArray(Ranked[]::new)) {
      remove(overlapping);
      Span span = overlapping.span();
      if (span.cost() >= DIVIDED_COST_MIN && span.from().compareTo(from) < 0) {
        add(new Span(span.from(), from, null, span.validFromMs(), span.cost()));
      }
      if (span.cost() >= DIVIDED_COST_MIN && to.compareTo(span.to()) < 0) {
        add(new Span(to, span.to(), span.last(), span.validFromMs(), span.cost()));
      }
    }
  }

  void evictLowest() {
    if (!byRank.isEmpty()) {
      evictedRank.accumulateAndGet(lowestRank, Math::max);
      remove(byRank.first());
    }
  }

  private void add(Span span) {
    var ranked = new Ranked(span, evictedRank.get() + span.cost());
    byFrom.put(span.from(), ranked);
    byRank.add(ranked);
    bytes.addAndGet(span.bytes());
    lowestRank = byRank.first().rank();
  }

  private void remove(Ranked ranked) {
    byFrom.remove(ranked.span().from());
    byRank.remove(ranked);
    bytes.addAndGet(-ranked.span().bytes());
    lowestRank = byRank.isEmpty() ? Long.MAX_VALUE : byRank.first().rank();
  }
}
