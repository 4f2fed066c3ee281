package io.ringhold.txn;

import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Indexes a shard's commit decisions whose intents may still be unresolved. These never expire,
/// because an intent without a decision counts as aborted.
final class OpenDecisions {
  private final SortedMap<Attempt, TxnRow.Decision> open = new TreeMap<>();
  private long bytes;

  void add(TxnRow.Decision decision) {
    open.put(decision.attempt(), decision);
    bytes += decision.bytes();
  }

  TxnRow.@Nullable Decision remove(Attempt attempt) {
    TxnRow.Decision decision = open.remove(attempt);
    bytes -= decision == null ? 0 : decision.bytes();
    return decision;
  }

  long bytes() {
    return bytes;
  }

  /// Returns the committed attempts whose writes some shard may not have applied yet, oldest first.
  Set<Attempt> attempts() {
    return open.keySet();
  }

  Stream<LockHolder> openSince(long elapsedMs) {
    return open.values().stream()
        .filter(decision -> decision.sinceMs() <= elapsedMs)
        .map(decision -> new LockHolder(decision.attempt(), decision.unresolved()));
  }
}
