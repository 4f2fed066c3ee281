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
/// An attempt waits for older ones and has younger ones aborted (wound-wait), so no deadlock lasts.
/// While it waits, its claims keep younger attempts out, so the oldest makes progress.
final class LockTable {
  private final TxnStorage rows;
  private final long bytesMax;
  private final NavigableMap<Bytes, SortedMap<Attempt, TxnRow.Lock>> byKey = new TreeMap<>();
  private final SortedMap<Attempt, SortedMap<Bytes, TxnRow.Lock>> byAttempt = new TreeMap<>();

  /// The number of prepared, unresolved writes for each prepare time.
  private final SortedMap<Long, Integer> staged = new TreeMap<>();

  private long bytes;

  LockTable(TxnStorage rows, long bytesMax) {
    this.rows = rows;
    this.bytesMax = bytesMax;
  }

  /// Adds a lock that is already in the store to the in-memory indexes.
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

  /// Returns the transaction attempts that hold or wait for a lock in this shard, oldest first.
  Set<Attempt> attempts() {
    return byAttempt.keySet();
  }

  /// Returns null if the attempt may take the requested locks at once. Otherwise it queues the
  /// requests, if there is room, and returns "blocked". The caller must first call [#dropClaims].
  TxnReply.@Nullable Blocked queue(
      Attempt attempt, List<TxnRow.Claim> claims, boolean heedsClaims, long nowMs) {
    if (!mustWait(claims, heedsClaims, nowMs)) {
      return null;
    }
    List<LockHolder> younger = younger(attempt, claims, nowMs).map(this::holder).toList();
    take(claims);
    return new TxnReply.Blocked(younger);
  }

  /// Whether any of the lock requests must wait: for a held lock, for an overdue lease to end, or,
  /// if `heedsClaims`, for the queued request of an older transaction.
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

  /// Whether the request is for a new lock on a key of an expired lease, whose end it would delay.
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

  /// Whether the lock is held on a value whose time to live has since run out. Its transaction saw
  /// the value, so it must be ordered before everyone who sees the key absent.
  static boolean hasExpired(TxnRow.Lock lock, long nowMs) {
    return lock instanceof TxnRow.Intent intent && intent.expiresAtMs() <= nowMs;
  }

  /// Stores the locks that their attempts do not hold yet. Returns false, and stores nothing, if
  /// there are such locks and the table is full.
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

  /// Whether the time to live of a value has run out while this attempt held a lock on its key.
  boolean hasOutlivedAValue(Attempt attempt, long nowMs) {
    return of(attempt).values().stream().anyMatch(lock -> hasExpired(lock, nowMs));
  }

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

  /// Returns the earliest prepare time of any unresolved write, or [Long#MAX_VALUE] if none.
  long stagedFromMs() {
    return staged.isEmpty() ? Long.MAX_VALUE : staged.firstKey();
  }

  /// Returns the attempts that have held or awaited a lock since `sinceMs` or earlier, and those
  /// that block an older attempt. `sinceMs` is monotonic time, and `nowMs` is wall-clock time.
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
