package io.ringhold.txn;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// What clients asked and heard, and what shards wrote.
final class Ledger {
  private final SortedMap<TxnId, Request> requests = new TreeMap<>();
  private final Map<Bytes, List<Change>> changes = new HashMap<>();
  private final Map<Attempt, Map<Bytes, Long>> prepares = new HashMap<>();
  private final Map<Change, Request> expiries = new LinkedHashMap<>();
  private final Map<Bytes, Long> completeAtMs = new HashMap<>();
  private long events;

  Request issued(TxnId id, Txn txn, long nowMs) {
    var request = new Request(id, txn, nowMs, events++);
    requests.put(id, request);
    return request;
  }

  void ended(Request request, TxnOutcome outcome) {
    request.outcomes.add(outcome);
    if (outcome instanceof TxnOutcome.Answered && request.firstAnswered == Long.MAX_VALUE) {
      request.firstAnswered = events++;
      request.changesWhenAnswered = request.changes.size();
    }
  }

  void applied(Change change) {
    changes.computeIfAbsent(change.write().key(), _ -> new ArrayList<>()).add(change);
    Request request = request(change.txn());
    request.changes.add(change);
    request.completeAtMs =
        Math.max(
            request.completeAtMs, completeAtMs.getOrDefault(change.write().key(), Long.MIN_VALUE));
  }

  /// The time of the value's shard has passed its end.
  void expired(Change change) {
    var expiry = new Request(change.txn(), Examples.reading(change.write().key()), 0, events++);
    expiry.expires = change;
    expiries.putIfAbsent(change, expiry);
  }

  void completeAt(List<Bytes> keys, long timeMs) {
    keys.forEach(key -> completeAtMs.merge(key, timeMs, Math::max));
  }

  void replied(TxnLogCommand command, TxnReply reply, long clockMs) {
    Attempt attempt = command.attempt();
    if (reply instanceof TxnReply.Voted(TxnAnswer.Committed _)) {
      var times = prepares.computeIfAbsent(attempt, _ -> new HashMap<>());
      command.target().forEach(key -> times.putIfAbsent(key, clockMs));
    } else if (reply instanceof TxnReply.Decided(var decision)
        && decision.answer() instanceof TxnAnswer.Committed) {
      Request request = request(attempt.txn());
      request.committedCalls.add(decision.attempt().call());
      if (prepares.get(decision.attempt()) instanceof Map<Bytes, Long> times) {
        request.preparedAtMs = Collections.max(times.values());
      }
    }
  }

  private Request request(TxnId id) {
    return requireNonNull(requests.get(id));
  }

  List<Request> requests() {
    return List.copyOf(requests.values());
  }

  List<Request> expiries() {
    return List.copyOf(expiries.values());
  }

  /// In the order in which they were applied.
  List<Change> changesOf(Bytes key) {
    return changes.getOrDefault(key, List.of());
  }
}
