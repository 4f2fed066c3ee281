package io.ringhold.txn;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The decisions under the anchors of a shard. An open one is never forgotten, because an intent
/// without a decision counts as aborted. A settled one goes to the [Archive].
final class Decisions {
  private final Rows rows;
  private final Archive archive;
  private final long openBytesMax;
  private final SortedMap<Attempt, Row.Decision> open = new TreeMap<>();
  private long openBytes;

  Decisions(Rows rows, Archive archive, long openBytesMax) {
    this.rows = rows;
    this.archive = archive;
    this.openBytesMax = openBytesMax;
  }

  /// Takes note of an open decision that is in the store.
  void load(Row.Decision decision) {
    open.put(decision.attempt(), decision);
    openBytes += decision.bytes();
  }

  /// The decision of the attempt's transaction, if this shard has it. One that a split has left
  /// behind does not count: each replica drops it at another time.
  Row.@Nullable Decision find(Attempt attempt) {
    return rows.owns(attempt.anchor())
            && rows.get(Row.Name.ofDecision(attempt)) instanceof Row.Decision decision
        ? decision
        : null;
  }

  boolean haveRoomFor(Row.Decision decision) {
    return decision.isFinished() || openBytes + decision.bytes() <= openBytesMax;
  }

  void add(Row.Decision decision) {
    if (decision.isFinished()) {
      archive.keep(decision);
    } else {
      rows.put(decision);
      load(decision);
    }
  }

  void settle(Attempt attempt) {
    if (open.remove(attempt) instanceof Row.Decision decision) {
      openBytes -= decision.bytes();
      rows.remove(decision.name());
      archive.keep(decision.settled());
    }
  }

  boolean areSettled() {
    return open.isEmpty();
  }

  Stream<Holder> openSince(long elapsedMs) {
    return open.values().stream()
        .filter(decision -> decision.sinceMs() <= elapsedMs)
        .map(decision -> new Holder(decision.attempt(), decision.unresolved()));
  }
}
