package io.ringhold.verify.report;

import io.ringhold.client.Receipt;
import io.ringhold.verify.check.HistoryCheck;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.nemesis.PlacementRecorder;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The statistics and the verdict of a `kv verify` run, computed from its [RunEvidence].
///
/// @param operations the count of each outcome (ok, fail, unknown) for each kind (get, put, ...)
/// @param faults the count of each kind, such as `kill`, and each fault, such as `kill leader`
/// @param writePauses the longest time in which no write to a shard was acknowledged
/// @param standstills the longest time in which a shard answered nobody though it had a majority
/// @param standstillsByFault the longest of them during or just after each kind of fault
/// @param pauses the long ones among them, each split into what it waited for
/// @param judgement the checkers' findings, together with standstills, unrequested changes of the
///   cluster, and lost entries
/// @param reasons why the run would be VOID; empty if nothing is missing
/// @param notLookedAt what the verdict says nothing about
public record RunSummary(
    RunEvidence evidence,
    Duration length,
    Map<String, Map<String, Long>> operations,
    Map<String, Long> faults,
    Map<Integer, Duration> writePauses,
    Map<Integer, Duration> standstills,
    Map<String, Duration> standstillsByFault,
    List<Pause> pauses,
    HistoryCheck judgement,
    List<String> reasons,
    List<String> notLookedAt,
    Verdict verdict) {
  /// Computes a run's statistics and verdict. `notLookedAt` adds to its list of untested features.
  public static RunSummary of(RunEvidence evidence, List<String> notLookedAt) {
    Duration length = Duration.ofNanos(evidence.endNanos() - evidence.beginNanos());
    List<String> reasons = VoidReasons.in(evidence);
    List<AvailabilityChecker.Standstill> all =
        AvailabilityChecker.of(
            evidence.history(), PlacementRecorder.of(evidence.samples()), evidence.outages());
    Map<Integer, AvailabilityChecker.Standstill> standstills =
        AvailabilityChecker.longestByShard(all);
    Map<Integer, Duration> lengths = new TreeMap<>();
    standstills.forEach((shard, standstill) -> lengths.put(shard, standstill.length()));
    HistoryCheck judgement =
        evidence
            .judgement()
            .and(AvailabilityChecker.violations(standstills.values(), evidence))
            .and(MembershipChecker.in(evidence.samples(), evidence.faults()))
            .and(DataLossChecker.in(evidence.history(), evidence.replicas()));
    boolean violated = !judgement.violations().isEmpty() || !evidence.differences().isEmpty();
    return new RunSummary(
        evidence,
        length,
        evidence.history().stream()
            .collect(
                Collectors.groupingBy(
                    operation -> operation.action().kind(),
                    TreeMap::new,
                    Collectors.groupingBy(
                        operation -> operation.outcome().kind(),
                        TreeMap::new,
                        Collectors.counting()))),
        evidence.faults().stream()
            .flatMap(fault -> Stream.of(fault.kind(), fault.kind() + " " + fault.fault()))
            .collect(
                Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting())),
        writePauses(evidence),
        lengths,
        AvailabilityChecker.longestByFault(all, evidence.faults()),
        PauseBreakdown.of(all, evidence),
        judgement,
        reasons,
        Stream.concat(CoverageGaps.of(evidence).stream(), notLookedAt.stream()).toList(),
        violated ? Verdict.VIOLATED : reasons.isEmpty() ? Verdict.OK : Verdict.VOID);
  }

  private static Map<Integer, Duration> writePauses(RunEvidence evidence) {
    List<Operation> writes =
        evidence.history().stream()
            .filter(Operation::isAcknowledgedWrite)
            .sorted(Comparator.comparingLong(Operation::endNanos))
            .toList();
    Map<Integer, Long> last = new HashMap<>();
    Map<Integer, Duration> pauses = new TreeMap<>();
    for (Operation write : writes) {
      if (write.outcome() instanceof Outcome.Ok ok && ok.receipt() instanceof Receipt receipt) {
        Long before = last.put(receipt.shard(), write.endNanos());
        var pause =
            Duration.ofNanos(write.endNanos() - (before == null ? write.endNanos() : before));
        pauses.merge(
            receipt.shard(), pause, (one, other) -> one.compareTo(other) > 0 ? one : other);
      }
    }
    return pauses;
  }

  public long count(String outcome) {
    return operations.values().stream()
        .mapToLong(byOutcome -> byOutcome.getOrDefault(outcome, 0L))
        .sum();
  }

  public long count() {
    return evidence.history().size();
  }

  public double unknownShare() {
    return count() == 0 ? 0 : (double) count("unknown") / count();
  }

  public double unresolvedShare() {
    return count() == 0 ? 0 : (double) evidence.unresolved() / count();
  }

  public Duration longestWritePause() {
    return longest(writePauses);
  }

  public Duration longestStandstill() {
    return longest(standstills);
  }

  private static Duration longest(Map<Integer, Duration> times) {
    return times.values().stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO);
  }

  public List<Violation> violations() {
    return judgement.violations();
  }
}
