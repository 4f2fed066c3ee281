package io.ringhold.verify.check;

import io.ringhold.client.ReadLevel;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks that each read of a compare-and-set counter (`counter/<name>` = `<count> <unique>`) lies
/// between the increments acknowledged before the read and those begun before it ended.
///
/// The same holds for the sums that increments return in [Verb#SHARED], and no two of them are
/// equal.
final class CounterChecker {
  static final String PREFIX = "counter/";

  private final List<Operation> increments = new ArrayList<>();
  private final List<Operation> reads = new ArrayList<>();

  private CounterChecker() {}

  static List<Violation> check(List<Operation> history) {
    Map<String, CounterChecker> counters = new HashMap<>();
    for (Operation operation : history) {
      switch (operation.action()) {
        case Action.Put put when put.key().startsWith(PREFIX) && operation.mayHaveWritten() ->
            counters
                .computeIfAbsent(put.key(), _ -> new CounterChecker())
                .increments
                .add(operation);
        case Action.Get(var key, ReadLevel.Linearizable _)
            when key.startsWith(PREFIX) && operation.isOk() ->
            counters.computeIfAbsent(key, _ -> new CounterChecker()).reads.add(operation);
        case Verb verb when verb.folder().startsWith(Verb.SHARED) && operation.mayHaveWritten() -> {
          CounterChecker counter =
              counters.computeIfAbsent(verb.folder(), _ -> new CounterChecker());
          counter.increments.add(operation);
          if (operation.isOk()) {
            counter.reads.add(operation);
          }
        }
        default -> {}
      }
    }
    List<Violation> violations = new ArrayList<>();
    counters.forEach((key, counter) -> counter.check(key, violations));
    return violations;
  }

  private void check(String key, List<Violation> violations) {
    long[] begun = increments.stream().mapToLong(Operation::startNanos).sorted().toArray();
    long[] acknowledged =
        increments.stream()
            .filter(Operation::isOk)
            .mapToLong(Operation::endNanos)
            .sorted()
            .toArray();
    Map<Long, Operation> sums = new HashMap<>();
    for (Operation read : reads) {
      long count = countIn((Outcome.Ok) read.outcome());
      int least = below(read.startNanos(), acknowledged);
      int most = below(read.endNanos() + 1, begun);
      boolean adds = read.action().isWrite();
      if (adds && sums.put(count, read) instanceof Operation other) {
        violations.add(
            new Violation(
                "counters", key, "two increments returned " + count, List.of(other, read)));
      }
      if (count < least + (adds ? 1 : 0) || count > most) {
        violations.add(
            new Violation(
                "counters",
                key,
                "%d was read when %d increments were acknowledged and %d begun"
                    .formatted(count, least, most),
                List.of(read)));
      }
    }
  }

  private static long countIn(Outcome.Ok ok) {
    return ok.entries().isEmpty()
        ? 0
        : Long.parseLong(ok.entries().getFirst().value().split(" ", 2)[0]);
  }

  /// Returns how many of the sorted times are before `nanos`.
  private static int below(long nanos, long[] sorted) {
    int at = Arrays.binarySearch(sorted, nanos);
    if (at < 0) {
      return -at - 1;
    }
    while (at > 0 && sorted[at - 1] == nanos) {
      at--;
    }
    return at;
  }
}
