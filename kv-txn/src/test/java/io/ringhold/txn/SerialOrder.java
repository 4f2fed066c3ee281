package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Searches for an order in which one map, serving one request at a time, would have given the same
/// answers and made the same changes to each key.
final class SerialOrder {
  private final Ledger ledger;
  private final List<Request> requests;
  private final List<BitSet> predecessors = new ArrayList<>();
  private final BitSet left = new BitSet();
  private final Set<BitSet> deadEnds = new HashSet<>();

  /// The map: how many of the changes of each key it has made.
  private final Map<Bytes, Integer> made = new HashMap<>();

  static boolean exists(
      Ledger ledger, List<Request> requests, BiPredicate<Request, Request> mustPrecede) {
    return new SerialOrder(ledger, requests, mustPrecede).search();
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
    for (int i = left.nextSetBit(0); i >= 0; i = left.nextSetBit(i + 1)) {
      Request request = requests.get(i);
      if (!predecessors.get(i).intersects(left) && fits(request)) {
        move(i, 1);
        if (search()) {
          return true;
        }
        move(i, -1);
        // What changes nothing hinders nobody, so no order without it here can do better.
        if (request.changes.isEmpty()) {
          return false;
        }
      }
    }
    return false;
  }

  private void move(int request, int step) {
    left.flip(request);
    for (Change change : requests.get(request).changes) {
      made.merge(change.write().key(), step, Integer::sum);
    }
  }

  private boolean fits(Request request) {
    List<Condition> conditions = request.txn.conditions();
    Answer answer = request.answers().stream().findFirst().orElse(null);
    if (answer instanceof Answer.Failed(var key, var version)) {
      return version == (value(key) instanceof Value value ? value.version() : 0)
          && conditions.stream().anyMatch(one -> one.key().equals(key) && !holds(one));
    }
    return request.changes.stream().allMatch(this::isNext)
        && conditions.stream().allMatch(this::holds)
        && (!(answer instanceof Answer.Committed(var _, var found))
            || request.txn.reads().stream()
                .allMatch(key -> Objects.equals(found.get(key), value(key))));
  }

  private boolean isNext(Change change) {
    Bytes key = change.write().key();
    return ledger.changesOf(key).get(made.getOrDefault(key, 0)).equals(change);
  }

  /// Not by [Condition#holds], which is under test.
  private boolean holds(Condition condition) {
    Bytes key = condition.key();
    return value(key) instanceof Value(var bytes, var version)
        ? condition.equals(new Condition.IfVersion(key, version))
            || condition.equals(new Condition.IfValue(key, bytes))
        : condition instanceof Condition.IfAbsent;
  }

  private @Nullable Value value(Bytes key) {
    int count = made.getOrDefault(key, 0);
    return count == 0 ? null : ledger.changesOf(key).get(count - 1).value();
  }
}
