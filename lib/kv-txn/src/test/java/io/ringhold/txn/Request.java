package io.ringhold.txn;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All that is known of one transaction, get or put, with all its calls.
final class Request {
  final TxnId id;
  final Txn txn;
  final long issuedAtMs;

  /// Places in the order of all that clients did and heard.
  final long began;

  long firstAnswered = Long.MAX_VALUE;

  final List<TxnOutcome> outcomes = new ArrayList<>();
  final List<Change> changes = new ArrayList<>();

  /// How many of its changes were applied when it was first answered.
  int changesWhenAnswered;

  /// Set if this is no request, but the end of a value: from some moment on, everybody sees it
  /// gone.
  @Nullable Change expires;

  /// The latest time at which a shard had called itself complete before it applied a change.
  long completeAtMs = Long.MIN_VALUE;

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

  TxnWrite askedAt(Bytes key) {
    return requireNonNull(txn.writesByKey().get(key));
  }

  List<TxnAnswer> answers() {
    return outcomes.stream()
        .flatMap(outcome ->
            outcome instanceof TxnOutcome.Answered(var answer, var _)
                ? Stream.of(answer)
                : Stream.empty())
        .distinct()
        .toList();
  }

  /// What its answers say of its writes.
  List<Map<Bytes, TxnWriteResult>> reports() {
    return outcomes.stream()
        .flatMap(outcome ->
            outcome instanceof TxnOutcome.Answered(var _, var written)
                ? Stream.of(written)
                : Stream.empty())
        .distinct()
        .toList();
  }

  @Override
  public String toString() {
    return "%s %s from %d to %d: %s %s".formatted(id, txn, began, firstAnswered, outcomes, changes);
  }
}
