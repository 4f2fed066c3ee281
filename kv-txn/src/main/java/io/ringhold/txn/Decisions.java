package io.ringhold.txn;

import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The open decisions under the anchors of a shard. They are never forgotten, because an intent
/// without a decision counts as aborted.
final class Decisions {
  private final SortedMap<Attempt, Row.Decision> open = new TreeMap<>();
  private long bytes;

  void add(Row.Decision decision) {
    open.put(decision.attempt(), decision);
    bytes += decision.bytes();
  }

  Row.@Nullable Decision remove(Attempt attempt) {
    Row.Decision decision = open.remove(attempt);
    bytes -= decision == null ? 0 : decision.bytes();
    return decision;
  }

  long bytes() {
    return bytes;
  }

  /// The oldest first.
  Set<Attempt> attempts() {
    return open.keySet();
  }

  Stream<Holder> openSince(long elapsedMs) {
    return open.values().stream()
        .filter(decision -> decision.sinceMs() <= elapsedMs)
        .map(decision -> new Holder(decision.attempt(), decision.unresolved()));
  }
}
