package io.ringhold.server.raft.replica;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.ContentionRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// Queues the transactions that contend for a key, so they read it in turn, oldest first (ADR 45).
///
/// The queues are only in the leader's memory, and no promise depends on them. A transaction never
/// waits for a younger one, so transactions with several keys cannot wait in a cycle.
final class ContentionQueues {
  /// A transaction is dropped from a key's queue this long after its last request or after its turn
  /// began, whichever is later.
  static final Duration PLACE_KEPT = Duration.ofMillis(1_500);

  /// The most transactions queued for all keys of a shard. Further ones go on without waiting.
  static final int PLACES_MAX = 2_000;

  private record Place(boolean hasLost, long sinceNanos, CompletableFuture<Boolean> turn) {}

  private final LongSupplier nanos;
  private final Map<Bytes, NavigableMap<Long, Place>> queues = new HashMap<>();
  private long sweptAtNanos;

  ContentionQueues(LongSupplier nanos) {
    this.nanos = nanos;
    sweptAtNanos = nanos.getAsLong();
  }

  synchronized boolean isContested(Bytes key) {
    advance(key);
    return queues.containsKey(key);
  }

  /// Joins or leaves a key's queue, and completes with true when the transaction may go on. Only
  /// later calls remove expired waiters ahead of it, so its client must ask again periodically.
  synchronized CompletableFuture<Boolean> take(ContentionRequest turn) {
    if (isLapsed(sweptAtNanos)) {
      sweptAtNanos = nanos.getAsLong();
      List.copyOf(queues.keySet()).forEach(this::advance);
    }
    var queue = queues.computeIfAbsent(turn.key(), _ -> new TreeMap<>());
    boolean hadPlace = queue.remove(turn.ticket()) != null;
    CompletableFuture<Boolean> result = CompletableFuture.completedFuture(true);
    switch (turn.step()) {
      case JOIN, JOIN_AFTER_CONFLICT -> {
        if (hadPlace || queues.values().stream().mapToInt(Map::size).sum() < PLACES_MAX) {
          result = new CompletableFuture<>();
          boolean hasLost = turn.step() == ContentionRequest.Step.JOIN_AFTER_CONFLICT;
          queue.put(turn.ticket(), new Place(hasLost, nanos.getAsLong(), result));
        }
      }
      case LEAVE -> {
        if (hadPlace) {
          letNewcomersGo(queue);
        }
      }
      case LEAVE_AFTER_WRITE -> {}
    }
    advance(turn.key());
    return result;
  }

  /// Releases from a key's queue all transactions that have not yet failed on a conflict. Otherwise
  /// the queue of a key that many read and few write would never end.
  private static void letNewcomersGo(NavigableMap<Long, Place> queue) {
    queue.values().stream()
        .filter(place -> !place.hasLost())
        .forEach(place -> place.turn().complete(true));
    queue.values().removeIf(place -> !place.hasLost());
  }

  private void advance(Bytes key) {
    NavigableMap<Long, Place> queue = queues.get(key);
    if (queue == null) {
      return;
    }
    queue.values().removeIf(place -> isLapsed(place.sinceNanos()));
    if (queue.isEmpty()) {
      queues.remove(key);
      return;
    }
    Place first = queue.firstEntry().getValue();
    if (first.turn().complete(true)) {
      queue.put(queue.firstKey(), new Place(first.hasLost(), nanos.getAsLong(), first.turn()));
    }
  }

  private boolean isLapsed(long sinceNanos) {
    return nanos.getAsLong() - sinceNanos >= PLACE_KEPT.toNanos();
  }
}
