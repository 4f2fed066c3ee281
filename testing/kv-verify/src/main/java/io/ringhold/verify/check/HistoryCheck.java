package io.ringhold.verify.check;

import io.ringhold.verify.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs all consistency checkers on a history, and holds the violations that they found.
///
/// @param undecided keys whose search was given up; nothing is known about them, whatever the other
///   checkers say
/// @param keys how many keys were searched
public record HistoryCheck(List<Violation> violations, List<String> undecided, long keys) {
  /// The most states that the linearizability search tries for one key before it gives up. They
  /// suffice for 1,000 operations with a few dozen unknown outcomes, and take up to about 1 GB.
  private static final long CONFIGURATIONS_MAX = 3_000_000;

  private static final int EVIDENCE_MAX = 12;

  public HistoryCheck {
    violations = List.copyOf(violations);
    undecided = List.copyOf(undecided);
  }

  /// Runs all consistency checkers on a history that contains every write to its shards. A version
  /// that no recorded write explains is then a violation too.
  ///
  /// @throws IllegalArgumentException when the history writes a value twice
  public static HistoryCheck of(List<Operation> history) {
    return of(history, Extent.ALL_WRITES);
  }

  /// Checks a history that lacks other clients' writes, so gaps in a shard's versions are allowed.
  ///
  /// @throws IllegalArgumentException when the history writes a value twice
  public static HistoryCheck amongOthers(List<Operation> history) {
    return of(history, Extent.SOME_WRITES);
  }

  /// Checks a history during which shards were split. It skips the checks of whole shards, because
  /// a shard's versions continue in two logs, and either may have taken a write of unknown outcome.
  /// A batch counts as atomic only if its keys have one hash tag.
  ///
  /// @throws IllegalArgumentException when the history writes a value twice
  public static HistoryCheck acrossSplits(List<Operation> history) {
    return of(history.stream().flatMap(SplitHistory::apart).toList(), Extent.KEYS);
  }

  /// How much of each shard's writes a history covers, which decides the checks that apply.
  private enum Extent {
    ALL_WRITES,
    SOME_WRITES,
    KEYS
  }

  private static HistoryCheck of(List<Operation> history, Extent extent) {
    RetryChecker retries = RetryChecker.merge(history);
    List<Operation> operations = retries.merged();
    ProvenanceChecker provenance = ProvenanceChecker.of(operations);
    HistoryByKey accesses = HistoryByKey.of(operations, provenance);
    NavigableMap<String, KeyHistory> keys = accesses.keys();
    Map<Integer, ShardVersions> logs;
    if (extent == Extent.KEYS) {
      keys.replaceAll((_, key) -> key.ofNobody());
      logs = Map.of();
    } else {
      logs = ShardVersions.of(accesses.changes(), keys);
    }
    boolean alone = extent == Extent.ALL_WRITES;
    UnknownWrites unknownWrites = new UnknownWrites(operations, accesses.changes(), keys);
    List<Violation> violations = new ArrayList<>(retries.violations());
    violations.addAll(provenance.violations());
    violations.addAll(ReceiptChecker.check(operations));
    logs.values()
        .forEach(log -> violations.addAll(VersionChecker.check(log, unknownWrites, alone)));
    keys.values()
        .forEach(key ->
            violations.addAll(KeyOrderChecker.check(key, logs.get(key.shard()), unknownWrites)));
    violations.addAll(CounterChecker.check(operations));
    violations.addAll(VerbChecker.check(operations));
    violations.addAll(BankChecker.check(operations, keys));
    violations.addAll(ScanChecker.check(operations, keys, logs));
    List<String> undecided = new ArrayList<>();
    keys.values().forEach(key -> search(key.name(), key.accesses(), violations, undecided));
    return new HistoryCheck(violations, undecided, keys.size());
  }

  /// Returns this result with further violations that were found by other means.
  public HistoryCheck and(List<Violation> more) {
    List<Violation> all = new ArrayList<>(violations);
    all.addAll(more);
    return new HistoryCheck(all, undecided, keys);
  }

  private static void search(
      String key, List<KeyOperation> accesses, List<Violation> violations, List<String> undecided) {
    var result = LinearizabilitySearch.of(RegisterModel.steps(accesses), CONFIGURATIONS_MAX);
    switch (result.verdict()) {
      case LINEARIZABLE -> {}
      case UNDECIDED -> undecided.add(key);
      case VIOLATED -> violations.add(violation(key, accesses, result.stuckAt()));
    }
  }

  private static Violation violation(
      String key, List<KeyOperation> accesses, @Nullable KeyOperation stuckAt) {
    KeyOperation at = Objects.requireNonNull(stuckAt);
    List<Operation> around =
        accesses.stream()
            .sorted(Comparator.comparingLong(access -> Math.abs(access.start() - at.start())))
            .limit(EVIDENCE_MAX)
            .map(KeyOperation::source)
            .sorted(Comparator.comparingLong(Operation::startNanos))
            .toList();
    return new Violation(
        "linearizability", key, "no order of its operations explains " + at.source(), around);
  }

  public Map<String, Long> byChecker() {
    return violations.stream()
        .collect(Collectors.groupingBy(Violation::checker, TreeMap::new, Collectors.counting()));
  }
}
