package io.ringhold.txn;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The transaction locks of a shard: intents (held) and claims (queued). All are in memory, too, so
/// that a plain get or put never looks for them in the store.
///
/// An attempt waits for older ones and has younger ones aborted (wound-wait), so no cycle of
/// waiting lasts. While it waits, its claims keep newcomers out, so the oldest gets through.
final class LockTable {
  private final TxnStorage rows;
  private final long bytesMax;
  private final NavigableMap<Bytes, SortedMap<Attempt, TxnRow.Lock>> byKey = new TreeMap<>();
  private final SortedMap<Attempt, SortedMap<Bytes, TxnRow.Lock>> byAttempt = new TreeMap<>();

  /// How many staged writes were prepared at each time.
  private final SortedMap<Long, Integer> staged = new TreeMap<>();

  private long bytes;

  LockTable(TxnStorage rows, long bytesMax) {
    this.rows = rows;
    this.bytesMax = bytesMax;
  }

  /// Takes note of a lock that is in the store.
  void load(TxnRow.Lock lock) {
    byKey.computeIfAbsent(lock.key(), _ -> new TreeMap<>()).put(lock.attempt(), lock);
    byAttempt.computeIfAbsent(lock.attempt(), _ -> new TreeMap<>()).put(lock.key(), lock);
    count(lock, 1);
  }

  private void count(TxnRow.Lock lock, int more) {
    bytes += more * lock.bytes();
    if (lock instanceof TxnRow.Intent intent && intent.writes()) {
      staged.merge(intent.timeMs(), more, (one, other) -> one + other == 0 ? null : one + other);
    }
  }

  /// The oldest first.
  Set<Attempt> attempts() {
    return byAttempt.keySet();
  }

  /// Null if the attempt may have these keys now. Otherwise it has claimed them, if there is room.
  /// Its earlier claims must have been dropped.
  TxnReply.@Nullable Blocked queue(
      Attempt attempt, List<TxnRow.Claim> claims, boolean heedsClaims, long nowMs) {
    if (!mustWait(claims, heedsClaims, nowMs)) {
      return null;
    }
    List<LockHolder> younger = younger(attempt, claims, nowMs).map(this::holder).toList();
    take(claims);
    return new TxnReply.Blocked(younger);
  }

  /// @param heedsClaims false to wait only for intents
  boolean mustWait(List<TxnRow.Claim> claims, boolean heedsClaims, long nowMs) {
    return !byKey.isEmpty()
        && claims.stream()
            .anyMatch(claim ->
                awaitsALease(claim)
                    || obstacles(claim, nowMs)
                        .anyMatch(other -> heedsClaims || other instanceof TxnRow.Intent));
  }

  boolean hasRoom() {
    return bytes < bytesMax;
  }

  /// A lease that is due gets no new intent, or it might never end.
  private boolean awaitsALease(TxnRow.Claim claim) {
    return rows.isDue(claim.key()) && !hasIntent(claim);
  }

  private Stream<Attempt> younger(Attempt attempt, List<TxnRow.Claim> claims, long nowMs) {
    // An intent at any key of a lease puts off its end.
    Stream<TxnRow.Intent> onDueLeases =
        claims.stream().anyMatch(this::awaitsALease)
            ? intents(KeyRange.all()).filter(intent -> rows.isDue(intent.key()))
            : Stream.empty();
    return Stream.concat(claims.stream().flatMap(claim -> obstacles(claim, nowMs)), onDueLeases)
        .map(TxnRow::attempt)
        .filter(attempt::isOlderThan)
        .distinct();
  }

  private Stream<TxnRow.Lock> obstacles(TxnRow.Claim claim, long nowMs) {
    return hasIntent(claim)
        ? Stream.empty()
        : at(claim.key()).values().stream()
            .filter(other -> hasExpired(other, nowMs) || conflict(claim, other));
  }

  private static boolean conflict(TxnRow.Claim claim, TxnRow.Lock other) {
    return (other.writes() || claim.writes())
        && (other instanceof TxnRow.Intent || other.attempt().isOlderThan(claim.attempt()));
  }

  /// Its attempt has seen the value, so it comes before everybody who sees it gone.
  static boolean hasExpired(TxnRow.Lock lock, long nowMs) {
    return lock instanceof TxnRow.Intent intent && intent.expiresAtMs() <= nowMs;
  }

  /// Takes all that their attempt does not have yet, or none if there is no room.
  boolean take(List<? extends TxnRow.Lock> locks) {
    var missing = locks.stream().filter(lock -> !hasIntent(lock)).toList();
    if (!hasRoom() && !missing.isEmpty()) {
      return false;
    }
    for (TxnRow.Lock lock : missing) {
      rows.put(lock);
      load(lock);
    }
    return true;
  }

  List<TxnRow.Claim> claimsOf(Attempt attempt) {
    return only(TxnRow.Claim.class, of(attempt).values().stream()).toList();
  }

  void dropClaims(Attempt attempt) {
    if (byAttempt.containsKey(attempt)) {
      claimsOf(attempt).forEach(this::remove);
    }
  }

  /// Whether a value has expired under an intent of this attempt.
  boolean hasOutlivedAValue(Attempt attempt, long nowMs) {
    return of(attempt).values().stream().anyMatch(lock -> hasExpired(lock, nowMs));
  }

  /// Frees the key, and returns the lock that the attempt had there.
  TxnRow.@Nullable Lock release(Attempt attempt, Bytes key) {
    TxnRow.Lock lock = at(key).get(attempt);
    if (lock != null) {
      remove(lock);
    }
    return lock;
  }

  private void remove(TxnRow.Lock lock) {
    rows.remove(lock.name());
    count(lock, -1);
    unlist(byKey, lock.key(), lock.attempt());
    unlist(byAttempt, lock.attempt(), lock.key());
  }

  private static <A, B> void unlist(Map<A, SortedMap<B, TxnRow.Lock>> index, A outer, B inner) {
    var locks = requireNonNull(index.get(outer));
    locks.remove(inner);
    if (locks.isEmpty()) {
      index.remove(outer);
    }
  }

  Stream<TxnRow.Intent> intents(KeyRange range) {
    var within =
        range.to() instanceof Bytes to
            ? byKey.subMap(range.from(), to)
            : byKey.tailMap(range.from());
    return only(TxnRow.Intent.class, within.values().stream().flatMap(at -> at.values().stream()));
  }

  /// No write that is staged here gets an earlier time.
  long stagedFromMs() {
    return staged.isEmpty() ? Long.MAX_VALUE : staged.firstKey();
  }

  /// Those with a lock of this age, and those that an older claim waits for.
  Stream<LockHolder> inTheWay(long sinceMs, long nowMs) {
    var abandoned =
        attempts().stream()
            .filter(one -> of(one).values().stream().anyMatch(lock -> lock.sinceMs() <= sinceMs));
    var wounded = attempts().stream().flatMap(one -> younger(one, claimsOf(one), nowMs));
    return Stream.concat(abandoned, wounded).distinct().map(this::holder);
  }

  private LockHolder holder(Attempt attempt) {
    return new LockHolder(attempt, List.copyOf(of(attempt).keySet()));
  }

  boolean has(Attempt attempt, Bytes key) {
    return at(key).containsKey(attempt);
  }

  private boolean hasIntent(TxnRow.Lock wanted) {
    return at(wanted.key()).get(wanted.attempt()) instanceof TxnRow.Intent;
  }

  private SortedMap<Attempt, TxnRow.Lock> at(Bytes key) {
    return byKey.getOrDefault(key, Collections.emptySortedMap());
  }

  private SortedMap<Bytes, TxnRow.Lock> of(Attempt attempt) {
    return byAttempt.getOrDefault(attempt, Collections.emptySortedMap());
  }

  private static <L> Stream<L> only(Class<L> kind, Stream<TxnRow.Lock> locks) {
    return locks.filter(kind::isInstance).map(kind::cast);
  }
}
