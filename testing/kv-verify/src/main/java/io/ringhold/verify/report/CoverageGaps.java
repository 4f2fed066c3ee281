package io.ringhold.verify.report;

import io.ringhold.client.ReadLevel;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Verb;
import io.ringhold.verify.nemesis.FaultKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Lists what a `kv verify` run did not check, so that nobody overrates its verdict.
final class CoverageGaps {
  /// The fewest nodes with which a cluster survives the loss of one.
  private static final int NODES_MIN = 3;

  /// The share of writes of unknown outcome above which the report warns. Such a write can mask the
  /// bug that a refused write was applied. In simulations, a share of 0.3 % masked 1 in 12 such
  /// bugs, 3 % masked half, and 11 % all.
  private static final double UNKNOWN_WRITES_MAX = 0.01;

  private CoverageGaps() {}

  static List<String> of(RunEvidence evidence) {
    List<String> not = new ArrayList<>();
    if (evidence.foreign()) {
      not.add("faults, since others make them");
      not.add("shards that stand still");
      not.add("changes of the cluster that nobody asked for");
      not.add("missing versions of a shard");
    } else {
      not.addAll(faults(evidence));
    }
    if (evidence.split()) {
      not.add("states of whole shards, and versions that are missing, since shards were split");
    }
    if (evidence.nodes() < NODES_MIN) {
      not.add("clusters that can lose a node");
    }
    if (evidence.replicas() != null && evidence.replicas().wanted() == 1) {
      not.add("whether replicas are equal, since each shard has one");
    }
    Set<String> levels = levelsNotUsed(evidence.history());
    if (!levels.isEmpty()) {
      not.add("reads of level " + String.join(", ", levels));
    }
    if (evidence.history().stream().noneMatch(CoverageGaps::expires)) {
      not.add("time to live");
    }
    Set<Verb.Name> verbs = EnumSet.allOf(Verb.Name.class);
    for (Operation operation : evidence.history()) {
      if (operation.action() instanceof Verb verb && operation.isOk()) {
        verbs.remove(verb.name());
      }
    }
    if (!verbs.isEmpty()) {
      not.add("the verbs " + String.join(", ", verbs.stream().map(Verb.Name::word).toList()));
    }
    double unknown = unknownWrites(evidence);
    if (unknown > UNKNOWN_WRITES_MAX) {
      not.add(
          "many refused writes, which may have been applied: %.0f %% of the writes have an unknown outcome"
              .formatted(100 * unknown));
    }
    return not;
  }

  private static List<String> faults(RunEvidence evidence) {
    List<String> not = new ArrayList<>();
    List<String> kinds = new ArrayList<>(FaultKind.words());
    kinds.removeAll(evidence.faultsAsked());
    if (!kinds.isEmpty()) {
      not.add("faults of the kinds " + String.join(", ", kinds));
    }
    List<String> asked = evidence.faultsAsked();
    if (asked.contains("kill") && !asked.contains("power")) {
      not.add("the loss of unsynced bytes when a server is killed");
    }
    List<String> rest =
        evidence.faultsIntended().stream()
            .filter(fault -> !fault.due() && !VoidReasons.took(evidence, fault))
            .map(fault -> fault.kind() + " " + fault.fault())
            .toList();
    if (!rest.isEmpty()) {
      not.add("faults for which there was no time: " + String.join(", ", rest));
    }
    return not;
  }

  private static Set<String> levelsNotUsed(List<Operation> history) {
    Set<String> levels =
        new LinkedHashSet<>(List.of("linearizable", "session", "bounded_ms", "stale"));
    for (Operation operation : history) {
      if (operation.action() instanceof Action.Get(var _, var level)) {
        levels.remove(
            switch (level) {
              case ReadLevel.Linearizable _ -> "linearizable";
              case ReadLevel.Session _ -> "session";
              case ReadLevel.Bounded _ -> "bounded_ms";
              case ReadLevel.Stale _ -> "stale";
            });
      }
    }
    return levels;
  }

  private static double unknownWrites(RunEvidence evidence) {
    long writes = evidence.history().stream().filter(one -> one.action().isWrite()).count();
    return (double) evidence.unresolved() / Math.max(1, writes);
  }

  private static boolean expires(Operation operation) {
    return switch (operation.action()) {
      case Action.Put put -> put.ttlMs() != 0;
      case Action.Batch(var puts) -> puts.stream().anyMatch(put -> put.ttlMs() != 0);
      case Action.Delete _, Action.Get _, Action.Scan _, Action.Filler _, Verb _ -> false;
    };
  }
}
