package io.ringhold.txn;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The intents and claims of a shard. All are in memory, too, so that a plain get or put never
/// looks for them in the store.
///
/// An attempt waits for older ones and has younger ones aborted (wound-wait), so no cycle of
/// waiting lasts. While it waits, its claims keep newcomers out, so the oldest gets through.
final class Locks {
  private final Rows rows;
  private final long bytesMax;
  private final Map<Bytes, SortedMap<Attempt, Row.Lock>> byKey = new HashMap<>();
  private final SortedMap<Attempt, SortedMap<Bytes, Row.Lock>> byAttempt = new TreeMap<>();
  private long bytes;

  Locks(Rows rows, long bytesMax) {
    this.rows = rows;
    this.bytesMax = bytesMax;
  }

  /// Takes note of a lock that is in the store.
  void load(Row.Lock lock) {
    byKey.computeIfAbsent(lock.key(), _ -> new TreeMap<>()).put(lock.attempt(), lock);
    byAttempt.computeIfAbsent(lock.attempt(), _ -> new TreeMap<>()).put(lock.key(), lock);
    bytes += lock.bytes();
  }

  boolean isEmpty() {
    return byKey.isEmpty();
  }

  /// Null if the attempt may have these keys now. Otherwise it has claimed them, if there is room.
  /// Its earlier claims must have been dropped.
  Reply.@Nullable Blocked queue(Attempt attempt, List<Row.Claim> claims) {
    List<Row.Lock> obstacles = claims.stream().flatMap(this::obstacles).toList();
    if (obstacles.isEmpty()) {
      return null;
    }
    take(claims);
    return new Reply.Blocked(
        obstacles.stream()
            .map(Row::attempt)
            .filter(attempt::isOlderThan)
            .distinct()
            .map(this::holder)
            .toList());
  }

  private Stream<Row.Lock> obstacles(Row.Claim claim) {
    return has(claim)
        ? Stream.empty()
        : at(claim.key()).values().stream()
            .filter(other -> other.writes() || claim.writes())
            .filter(other ->
                other instanceof Row.Intent || other.attempt().isOlderThan(claim.attempt()));
  }

  /// Takes all that their attempt does not have yet, or none if there is no room.
  boolean take(List<? extends Row.Lock> locks) {
    var missing = locks.stream().filter(lock -> !has(lock)).toList();
    if (bytes + missing.stream().mapToLong(Row::bytes).sum() > bytesMax) {
      return false;
    }
    for (Row.Lock lock : missing) {
      rows.put(lock);
      load(lock);
    }
    return true;
  }

  void dropClaims(Attempt attempt) {
    for (Row.Lock lock : List.copyOf(of(attempt).values())) {
      if (lock instanceof Row.Claim) {
        remove(lock);
      }
    }
  }

  /// Frees the key, and returns the write that was staged there, if any.
  @Nullable Write release(Attempt attempt, Bytes key) {
    Row.Lock lock = at(key).get(attempt);
    if (lock != null) {
      remove(lock);
    }
    return lock instanceof Row.Intent intent ? intent.write() : null;
  }

  private void remove(Row.Lock lock) {
    rows.remove(lock.name());
    bytes -= lock.bytes();
    unlist(byKey, lock.key(), lock.attempt());
    unlist(byAttempt, lock.attempt(), lock.key());
  }

  private static <A, B> void unlist(Map<A, SortedMap<B, Row.Lock>> index, A outer, B inner) {
    var locks = requireNonNull(index.get(outer));
    locks.remove(inner);
    if (locks.isEmpty()) {
      index.remove(outer);
    }
  }

  /// The attempt that has staged a write of the key.
  Optional<Attempt> writer(Bytes key) {
    for (Row.Lock lock : at(key).values()) {
      if (lock instanceof Row.Intent && lock.writes()) {
        return Optional.of(lock.attempt());
      }
    }
    return Optional.empty();
  }

  Stream<Holder> heldSince(long elapsedMs) {
    return byAttempt.keySet().stream()
        .filter(
            attempt -> of(attempt).values().stream().anyMatch(lock -> lock.sinceMs() <= elapsedMs))
        .map(this::holder);
  }

  private Holder holder(Attempt attempt) {
    return new Holder(attempt, List.copyOf(of(attempt).keySet()));
  }

  private boolean has(Row.Lock wanted) {
    return at(wanted.key()).containsKey(wanted.attempt());
  }

  private SortedMap<Attempt, Row.Lock> at(Bytes key) {
    return byKey.getOrDefault(key, Collections.emptySortedMap());
  }

  private SortedMap<Bytes, Row.Lock> of(Attempt attempt) {
    return byAttempt.getOrDefault(attempt, Collections.emptySortedMap());
  }
}
