package io.ringhold.txn;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// All that is known of one transaction, get or put, with all its calls.
final class Request {
  final TxnId id;
  final Txn txn;
  final long issuedAtMs;

  /// Places in the order of all that clients did and heard.
  final long began;

  long firstAnswered = Long.MAX_VALUE;

  final List<Outcome> outcomes = new ArrayList<>();
  final List<Change> changes = new ArrayList<>();

  /// A get has no time, and no part in cuts.
  boolean isGet;

  /// Of coordinators. A killed one has no outcome.
  int calls;

  final Set<Long> deniedCalls = new HashSet<>();

  /// The calls of which a shard has said that they committed.
  final Set<Long> committedCalls = new HashSet<>();

  long tookMs;

  /// The latest clock that a shard showed when it prepared the attempt that committed.
  long preparedAtMs = Long.MIN_VALUE;

  Request(TxnId id, Txn txn, long issuedAtMs, long began) {
    this.id = id;
    this.txn = txn;
    this.issuedAtMs = issuedAtMs;
    this.began = began;
  }

  List<Answer> answers() {
    return outcomes.stream()
        .flatMap(outcome ->
            outcome instanceof Outcome.Answered(var answer) ? Stream.of(answer) : Stream.empty())
        .distinct()
        .toList();
  }

  @Override
  public String toString() {
    return "%s %s from %d to %d: %s %s".formatted(id, txn, began, firstAnswered, outcomes, changes);
  }
}
