package io.ringhold.verify.report;

import io.ringhold.verify.ReplicaComparison;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that the replicas still hold as many entries as the final scan read. Comparing replicas
/// cannot show this, because replicas that have all lost the same data are equal too.
final class DataLossChecker {
  private DataLossChecker() {}

  static List<Violation> in(List<Operation> history, @Nullable ReplicaComparison replicas) {
    long least = entriesLeft(history);
    return replicas == null || replicas.entries() >= least
        ? List.of()
        : List.of(
            new Violation(
                "replicas",
                "all shards",
                "the replicas hold %d entries, and at least %d of those that the last scan read must still be there"
                    .formatted(replicas.entries(), least),
                List.of()));
  }

  /// Counts the entries of the final scan that must remain: all except those that expire, or that a
  /// delete of unknown outcome may still remove.
  private static long entriesLeft(List<Operation> history) {
    Set<String> left = new HashSet<>();
    for (Operation operation : history.reversed()) {
      if (operation.action() instanceof Action.Scan(var prefix, var _)
          && prefix.isEmpty()
          && operation.outcome() instanceof Outcome.Ok(var _, var _, var entries, var _)) {
        entries.forEach(entry -> left.add(entry.key()));
        break;
      }
    }
    for (Operation operation : history) {
      switch (operation.action()) {
        case Action.Put put when put.ttlMs() != 0 -> left.remove(put.key());
        case Action.Delete(var key, var _) when operation.outcome() instanceof Outcome.Unknown ->
            left.remove(key);
        case Verb verb when operation.outcome() instanceof Outcome.Unknown ->
            Verb.KEYS.forEach(key -> left.remove(verb.folder() + key));
        case Action.Batch(var puts) ->
            puts.stream().filter(put -> put.ttlMs() != 0).forEach(put -> left.remove(put.key()));
        case Action.Write _, Action.Get _, Action.Scan _, Action.Filler _, Verb _ -> {}
      }
    }
    return left.size();
  }
}
