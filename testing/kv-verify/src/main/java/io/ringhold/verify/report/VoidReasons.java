package io.ringhold.verify.report;

import io.ringhold.verify.ReplicaComparison;
import io.ringhold.verify.check.RunningMaximum;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.Nemesis;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Lists why a run is inconclusive (VOID), such as too few operations or a fault that never ran.
final class VoidReasons {
  private VoidReasons() {}

  static List<String> in(RunEvidence evidence) {
    List<String> missing = new ArrayList<>(evidence.voidReasons());
    double perSecond = OperationRate.of(evidence.history(), evidence.faults(), evidence.clients());
    if (perSecond < OperationRate.MIN) {
      missing.add(
          "%.2f operations per second and client, and fewer than %d show little"
              .formatted(perSecond, OperationRate.MIN));
    }
    ReplicaComparison replicas = evidence.replicas();
    int shards = replicas == null ? 0 : replicas.replicas().size();
    missing.addAll(WorkloadCoverage.missing(evidence.history(), shards));
    missing.addAll(faults(evidence));
    if (replicas != null) {
      missing.addAll(replicas(replicas));
    }
    for (String key : evidence.judgement().undecided()) {
      missing.add("not decided: whether the operations on " + key + " are linearizable");
    }
    return missing;
  }

  private static List<String> faults(RunEvidence evidence) {
    List<String> missing = new ArrayList<>();
    for (String kind : evidence.faultsAsked()) {
      if (!took(evidence, fault -> fault.kind().equals(kind))) {
        missing.add("no fault of the kind " + kind + " took place");
      }
    }
    for (Nemesis.Intended fault : evidence.faultsIntended()) {
      if (fault.due() && !took(evidence, fault)) {
        missing.add(
            "the fault '%s %s' did not take place, and the run was long enough for it"
                .formatted(fault.kind(), fault.fault()));
      }
    }
    if (took(evidence, _ -> true) && !hasWriteBeforeAFault(evidence)) {
      missing.add("no write was acknowledged before the last fault began, so none could be lost");
    }
    var latestEnds = new RunningMaximum<Long>(Long::longValue);
    for (Operation operation : evidence.history()) {
      // Nobody waits for ever for one that has no end.
      long start = operation.startNanos();
      latestEnds.mark(
          start, operation.endNanos() == Operation.NEVER ? start : operation.endNanos());
    }
    // A fault that meets no operation shows little.
    for (FaultLog.Event fault : evidence.faults()) {
      Long latestEnd = latestEnds.atOrBefore(fault.endNanos());
      if (latestEnd == null || latestEnd < fault.beginNanos()) {
        missing.add(
            "nothing was under way during: %s %s (%s)"
                .formatted(fault.kind(), fault.fault(), fault.what()));
      }
    }
    return missing;
  }

  private static boolean hasWriteBeforeAFault(RunEvidence evidence) {
    long firstWriteNanos =
        evidence.history().stream()
            .filter(Operation::isAcknowledgedWrite)
            .mapToLong(Operation::endNanos)
            .min()
            .orElse(Operation.NEVER);
    return took(evidence, fault -> fault.beginNanos() > firstWriteNanos);
  }

  static boolean took(RunEvidence evidence, Nemesis.Intended intended) {
    return took(
        evidence,
        fault -> fault.kind().equals(intended.kind()) && fault.fault().equals(intended.fault()));
  }

  private static boolean took(RunEvidence evidence, Predicate<FaultLog.Event> which) {
    return evidence.faults().stream().anyMatch(fault -> !fault.failed() && which.test(fault));
  }

  private static List<String> replicas(ReplicaComparison compared) {
    if (compared.replicas().isEmpty()) {
      return List.of("no replicas were compared, since the cluster named no shard");
    }
    return IntStream.range(0, compared.replicas().size())
        .filter(shard -> compared.replicas().get(shard) < compared.wanted())
        .mapToObj(shard ->
            "only %d of the %d replicas of shard %d could be compared"
                .formatted(compared.replicas().get(shard), compared.wanted(), shard))
        .toList();
  }
}
