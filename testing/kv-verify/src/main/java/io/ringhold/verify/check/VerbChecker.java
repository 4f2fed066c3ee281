package io.ringhold.verify.check;

import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks the [Verb]s of each single-client key prefix by replaying them on a sorted map. A write
/// of unknown outcome may take effect at any later time, so it ends the replay.
final class VerbChecker {
  /// @param hours the time to live in hours; 0 = no expiry
  private record Value(long number, long hours) {}

  private static final Value NEW = new Value(0, 0);

  private final NavigableMap<String, Value> values = new TreeMap<>();

  private VerbChecker() {}

  static List<Violation> check(List<Operation> history) {
    Map<String, List<Operation>> byFolder = new TreeMap<>();
    NavigableMap<String, String> atTheEnd = new TreeMap<>();
    long scannedAt = Long.MIN_VALUE;
    for (Operation operation : history) {
      if (operation.action() instanceof Verb verb && !verb.folder().startsWith(Verb.SHARED)) {
        byFolder.computeIfAbsent(verb.folder(), _ -> new ArrayList<>()).add(operation);
      } else if (operation.action().equals(new Action.Scan("", false))
          && operation.outcome() instanceof Outcome.Ok ok) {
        scannedAt = operation.startNanos();
        atTheEnd.clear();
        ok.entries().forEach(found -> atTheEnd.put(found.key(), found.value()));
      }
    }
    List<Violation> violations = new ArrayList<>();
    for (var folder : byFolder.entrySet()) {
      String name = folder.getKey();
      List<Operation> operations = folder.getValue();
      var scanned =
          operations.getLast().endNanos() < scannedAt ? HistoryByKey.within(atTheEnd, name) : null;
      if (new VerbChecker().objection(name, operations, scanned) instanceof String message) {
        violations.add(new Violation("verbs", name, message, operations));
      }
    }
    return violations;
  }

  /// Replays the operations on one key prefix, and describes the first wrong response or a wrong
  /// final scan (`scanned`). It returns null if it finds neither, or reaches an unknown outcome.
  private @Nullable String objection(
      String folder, List<Operation> operations, @Nullable Map<String, String> scanned) {
    for (Operation operation : operations) {
      if (operation.outcome() instanceof Outcome.Ok ok) {
        String expected = apply((Verb) operation.action()).toString();
        if (!expected.equals(Verb.answer(ok))) {
          return "the answer must be %s: %s".formatted(expected, operation);
        }
      } else if (operation.mayHaveWritten()) {
        return null;
      }
    }
    Map<String, String> left = new TreeMap<>();
    values.forEach((key, value) -> left.put(folder + key, Long.toString(value.number)));
    return scanned == null || scanned.equals(left)
        ? null
        : "the last scan found %s instead of %s".formatted(scanned, left);
  }

  private Object apply(Verb verb) {
    String key = verb.keys().getFirst();
    Value old = values.getOrDefault(key, NEW);
    NavigableMap<String, Value> range = HistoryByKey.within(values, key);
    return switch (verb.name()) {
      case SET -> put(key, verb.number(), 0);
      case KEEP_TTL -> put(key, verb.number(), old.hours);
      case INCREMENT -> put(key, old.number + verb.number(), old.hours);
      case SET_TTL -> values.replace(key, new Value(old.number, verb.number())) != null;
      case DELETE_MANY -> verb.keys().stream().map(one -> values.remove(one) != null).toList();
      case DELETE_RANGE -> {
        int deleted = range.size();
        range.clear();
        yield deleted;
      }
      case GET_MANY -> verb.keys().stream().map(this::shown).toList();
      case GET_TTL -> !values.containsKey(key) ? "nothing" : old.hours == 0 ? "stays" : "expires";
      case COUNT -> range.size();
      case SCAN_KEYS -> range.keySet();
    };
  }

  private long put(String key, long number, long hours) {
    values.put(key, new Value(number, hours));
    return number;
  }

  private String shown(String key) {
    return values.get(key) instanceof Value(long number, long hours)
        ? number + "/" + hours + "h"
        : "nothing";
  }
}
