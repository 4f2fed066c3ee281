package io.ringhold.server.edge.connections;

import static java.util.Comparator.comparingInt;
import static java.util.Comparator.comparingLong;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/// Chooses the connection to evict: the least recently used one of the owners who have the most.
///
/// A flood causes one eviction for each new connection, on the threads that serve all clients. So
/// the connections are kept sorted, and a choice visits only those that were used meanwhile. It is
/// not thread-safe.
final class EvictionQueue<T> {
  /// @param usedAtNanos the connection's last use when this entry was made
  /// @param sequence orders the entries that have the same time
  private record Entry<T>(T connection, String owner, long usedAtNanos, long sequence) {}

  private final Comparator<Entry<T>> oldestFirst =
      comparingLong((Entry<T> entry) -> entry.usedAtNanos()).thenComparingLong(Entry::sequence);

  private final ToLongFunction<T> usedAtNanos;
  private final Map<T, Entry<T>> entries = new HashMap<>();
  private final Map<String, NavigableSet<Entry<T>>> byOwner = new HashMap<>();

  /// The values of [#byOwner], beginning with that of the owner who loses the next connection.
  private final NavigableSet<NavigableSet<Entry<T>>> largestFirst =
      new TreeSet<>(
          comparingInt((NavigableSet<Entry<T>> owned) -> -owned.size())
              .thenComparing(NavigableSet::first, oldestFirst));

  private long sequence;

  /// @param usedAtNanos returns the time of a connection's last use, which never decreases
  EvictionQueue(ToLongFunction<T> usedAtNanos) {
    this.usedAtNanos = usedAtNanos;
  }

  /// Adds a connection, or sorts it again if the queue already has it.
  void add(T connection, String owner) {
    remove(connection);
    var entry = new Entry<>(connection, owner, usedAtNanos.applyAsLong(connection), sequence++);
    entries.put(connection, entry);
    change(owner, owned -> owned.add(entry));
  }

  void remove(T connection) {
    Entry<T> entry = entries.remove(connection);
    if (entry != null) {
      change(entry.owner(), owned -> owned.remove(entry));
    }
  }

  /// Returns the connection to evict, without removing it. The queue must not be empty.
  T next() {
    // Clients' requests do not update the queue, so that they need no lock. Instead, a connection
    // that was used is sorted again when it comes first. The loop is bounded, because all
    // connections may be in constant use.
    Entry<T> first = largestFirst.first().first();
    for (int left = entries.size(); left > 0 && wasUsedSince(first); left--) {
      add(first.connection(), first.owner());
      first = largestFirst.first().first();
    }
    return first.connection();
  }

  private boolean wasUsedSince(Entry<T> entry) {
    return usedAtNanos.applyAsLong(entry.connection()) != entry.usedAtNanos();
  }

  /// Changes an owner's connections. Their set leaves [#largestFirst] meanwhile, because its
  /// position there depends on its contents.
  private void change(String owner, Consumer<NavigableSet<Entry<T>>> change) {
    NavigableSet<Entry<T>> owned = byOwner.computeIfAbsent(owner, _ -> new TreeSet<>(oldestFirst));
    if (!owned.isEmpty()) {
      largestFirst.remove(owned);
    }
    change.accept(owned);
    if (owned.isEmpty()) {
      byOwner.remove(owner);
    } else {
      largestFirst.add(owned);
    }
  }
}
