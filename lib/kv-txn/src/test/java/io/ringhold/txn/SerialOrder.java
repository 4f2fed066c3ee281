package io.ringhold.txn;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Searches for an order in which one map, serving one request at a time, would have given the same
/// answers and made the same changes to each key. The end of a value is a step like a request.
final class SerialOrder {
  private final Ledger ledger;
  private final List<Request> requests;
  private final List<BitSet> predecessors = new ArrayList<>();
  private final BitSet left = new BitSet();
  private final Set<BitSet> deadEnds = new HashSet<>();

  /// The map: how many of the changes of each key it has made.
  private final Map<Bytes, Integer> made = new HashMap<>();

  private final Set<Change> expired = new HashSet<>();

  static boolean exists(
      Ledger ledger, List<Request> requests, BiPredicate<Request, Request> mustPrecede) {
    var steps = Stream.concat(requests.stream(), ledger.expiries().stream()).toList();
    return new SerialOrder(ledger, steps, mustPrecede).search();
  }

  private SerialOrder(
      Ledger ledger, List<Request> requests, BiPredicate<Request, Request> mustPrecede) {
    this.ledger = ledger;
    this.requests = requests;
    left.set(0, requests.size());
    for (Request request : requests) {
      var before = new BitSet();
      for (int i = 0; i < requests.size(); i++) {
        before.set(i, mustPrecede.test(requests.get(i), request));
      }
      predecessors.add(before);
    }
  }

  private boolean search() {
    if (left.isEmpty()) {
      return true;
    }
    if (!deadEnds.add((BitSet) left.clone())) {
      return false;
    }
    int[] possible =
        left.stream()
            .filter(i -> !predecessors.get(i).intersects(left) && fits(requests.get(i)))
            .toArray();
    for (int i : possible) {
      // What changes nothing hinders nobody, so no order without it here can do better.
      if (requests.get(i).changes.isEmpty() && !endsAValue(requests.get(i))) {
        return searchBehind(i);
      }
    }
    return Arrays.stream(possible).anyMatch(this::searchBehind);
  }

  private boolean searchBehind(int request) {
    move(request, 1);
    boolean isFound = search();
    move(request, -1);
    return isFound;
  }

  private boolean endsAValue(Request request) {
    return request.expires instanceof Change change && change.equals(latest(change.write().key()));
  }

  private void move(int request, int step) {
    left.flip(request);
    if (requests.get(request).expires instanceof Change change && !expired.add(change)) {
      expired.remove(change);
    }
    for (Change change : requests.get(request).changes) {
      made.merge(change.write().key(), step, Integer::sum);
    }
  }

  private boolean fits(Request request) {
    if (request.expires instanceof Change change) {
      Bytes key = change.write().key();
      return ledger.changesOf(key).indexOf(change) < made.getOrDefault(key, 0);
    }
    List<TxnCondition> conditions = request.txn.conditions();
    TxnAnswer answer = request.answers().stream().findFirst().orElse(null);
    if (answer instanceof TxnAnswer.Failed(var key, var place, var version)) {
      if (place == TxnAnswer.Failed.CANNOT_EDIT) {
        return value(key) == null;
      }
      return version == (value(key) instanceof Value value ? value.version() : 0)
          && !holds(conditions.stream().filter(one -> one.key().equals(key)).toList().get(place));
    }
    return request.changes.stream().allMatch(this::isNext)
        && request.changes.stream().allMatch(change -> keepsWhatItShould(request, change))
        && conditions.stream().allMatch(this::holds)
        && request.reports().stream().allMatch(report -> tellsWhatExisted(request, report))
        && (!(answer instanceof TxnAnswer.Committed(var _, var found))
            || request.txn.reads().stream()
                .allMatch(key -> Objects.equals(requireNonNull(found).get(key), value(key))));
  }

  private boolean keepsWhatItShould(Request request, Change change) {
    Value old = value(change.write().key());
    Bytes written = change.write().value();
    return switch (request.askedAt(change.write().key())) {
      case TxnWrite.SetValue(var _, var bytes) ->
          Objects.equals(bytes, written)
              && change.expiresAtMs() == (old == null ? Value.NEVER : old.expiresAtMs());
      case TxnWrite.SetTtl _ -> old != null && Objects.equals(old.bytes(), written);
      case TxnWrite.Increment increment ->
          Long.parseLong(String.valueOf(written))
              == increment.by() + (old == null ? 0 : Long.parseLong(old.bytes().toString()));
      case TxnWrite _ -> true;
    };
  }

  private boolean tellsWhatExisted(Request request, Map<Bytes, TxnWriteResult> report) {
    return request.txn.writes().stream()
        .filter(TxnWrite.Delete.class::isInstance)
        .map(TxnWrite::key)
        .allMatch(key -> requireNonNull(report.get(key)).existed() == (value(key) != null));
  }

  private boolean isNext(Change change) {
    Bytes key = change.write().key();
    return ledger.changesOf(key).get(made.getOrDefault(key, 0)).equals(change);
  }

  /// Not by [TxnCondition#holds], which is under test.
  private boolean holds(TxnCondition condition) {
    if (condition instanceof TxnCondition.IfCount is) {
      return is.count()
          == Cluster.KEYS.stream()
              .filter(key -> Examples.isIn(is.range(), key) && value(key) != null)
              .count();
    }
    Bytes key = condition.key();
    return value(key) instanceof Value(var bytes, var version, var _)
        ? condition.equals(new TxnCondition.IfVersion(key, version))
            || condition.equals(new TxnCondition.IfValue(key, bytes))
        : condition instanceof TxnCondition.IfAbsent;
  }

  private @Nullable Value value(Bytes key) {
    return latest(key) instanceof Change change && !expired.contains(change)
        ? change.value()
        : null;
  }

  private @Nullable Change latest(Bytes key) {
    int count = made.getOrDefault(key, 0);
    return count == 0 ? null : ledger.changesOf(key).get(count - 1);
  }
}
