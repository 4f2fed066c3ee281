package io.ringhold.verify.report;

import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// Checks that enough operations succeeded for each workload, kind of operation and shard.
///
/// The least numbers are what the smallest run that is worth it leaves: 32 clients, each with one
/// operation a second, for half a minute, of which faults take half. These are 480.
public final class WorkloadCoverage {
  /// The workloads (key prefixes) that need enough successes in every run. Others do only if used.
  private static final List<String> WORKLOADS =
      List.of("register", "set", "counter", "bank", "retry");

  /// The fewest successful operations of each workload in a conclusive run. The smallest run gives
  /// each about 60 operations, and most conditional writes are refused.
  private static final int OF_WORKLOAD_MIN = 25;

  private static final List<String> KINDS = List.of("get", "put", "delete", "batch", "scan");

  /// The fewest successes of each operation kind (get, put, delete, batch, scan) in a conclusive
  /// run. Deletes are the rarest: the smallest run has about 12, of which some are refused.
  private static final int OF_KIND_MIN = 5;

  /// The fewest successful operations on each shard in a conclusive run. The set workload alone
  /// gives each of 12 shards about 5.
  private static final int OF_SHARD_MIN = 3;

  private final Set<String> written = new HashSet<>();
  private final Map<String, Integer> ofWorkload = new LinkedHashMap<>();
  private final Map<String, Integer> ofKind = new HashMap<>();
  private final Map<String, Integer> ofShard = new HashMap<>();

  private WorkloadCoverage() {
    WORKLOADS.forEach(workload -> ofWorkload.put(workload, 0));
  }

  /// Returns a sentence each for the workloads, operation kinds and shards with too few successes.
  public static List<String> missing(List<Operation> history, int shards) {
    var work = new WorkloadCoverage();
    history.forEach(work::noteWritten);
    history.forEach(work::count);
    List<String> numbers = IntStream.range(0, shards).mapToObj(Integer::toString).toList();
    List<String> missing = new ArrayList<>();
    require(OF_WORKLOAD_MIN, "workload", work.ofWorkload.keySet(), work.ofWorkload, missing);
    require(OF_KIND_MIN, "kind", KINDS, work.ofKind, missing);
    require(OF_SHARD_MIN, "shard", numbers, work.ofShard, missing);
    return missing;
  }

  private static void require(
      int least,
      String what,
      Collection<String> names,
      Map<String, Integer> counts,
      List<String> missing) {
    List<String> few =
        names.stream()
            .filter(name -> counts.getOrDefault(name, 0) < least)
            .map(name -> "%s: %d".formatted(name, counts.getOrDefault(name, 0)))
            .toList();
    if (!few.isEmpty()) {
      missing.add(
          "too few operations succeeded, by %s (%s); fewer than %d show nothing"
              .formatted(what, String.join(", ", few), least));
    }
  }

  private void noteWritten(Operation operation) {
    if (operation.outcome() instanceof Outcome.Ok(var _, var _, var entries, var _)) {
      entries.forEach(entry -> written.add(entry.key()));
      switch (operation.action()) {
        case Action.Put put -> written.add(put.key());
        case Action.Batch(var puts) -> puts.forEach(put -> written.add(put.key()));
        case Action.Delete _, Action.Get _, Action.Scan _, Action.Filler _, Verb _ -> {}
      }
    }
  }

  private void count(Operation operation) {
    String workload = workload(operation.action());
    if (!workload.isEmpty()) {
      ofWorkload.putIfAbsent(workload, 0);
    }
    if (operation.outcome() instanceof Outcome.Ok ok && showsSomething(operation.action(), ok)) {
      ofWorkload.computeIfPresent(workload, (_, count) -> count + 1);
      ofKind.merge(operation.action().kind(), 1, Integer::sum);
      if (ok.receipt() != null) {
        ofShard.merge(Integer.toString(ok.receipt().shard()), 1, Integer::sum);
      }
    }
  }

  /// Whether a success counts as coverage. These do not: an empty scan, a get or delete of a key
  /// that was never written, an [Action.Filler], and a [Verb] request.
  private boolean showsSomething(Action action, Outcome.Ok ok) {
    return switch (action) {
      case Action.Put _, Action.Batch _ -> true;
      case Action.Delete(var key, var _) -> written.contains(key);
      case Action.Get(var key, var _) -> written.contains(key);
      case Action.Scan _ -> !ok.entries().isEmpty();
      case Action.Filler _, Verb _ -> false;
    };
  }

  private static String workload(Action action) {
    String key =
        switch (action) {
          case Action.Write write -> write.key();
          case Action.Get(var read, var _) -> read;
          case Action.Batch(var puts) -> puts.getFirst().key();
          case Action.Scan(var prefix, var _) -> prefix;
          case Action.Filler _, Verb _ -> "";
        };
    return key.substring(0, Math.max(0, key.indexOf('/')));
  }
}
