package io.ringhold.verify.report;

import io.ringhold.verify.ReplicaComparison;
import io.ringhold.verify.check.HistoryCheck;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.Nemesis;
import io.ringhold.verify.nemesis.PlacementRecorder.StateSample;
import io.ringhold.verify.nemesis.ProcessEvent;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The raw results of a `kv verify` run: its history, faults, replica comparison and violations.
///
/// @param commit the commit that the servers were built from
/// @param foreign whether the cluster existed before the run, and others may use or change it
/// @param split whether shards were split meanwhile
/// @param resolutions the attempts to resolve unknown outcomes, which are no part of the load in
///   `history`
/// @param faultsAsked words of the kinds of faults that were asked for
/// @param faultsLeftOut kinds that would have been asked for if they were possible, and why not
/// @param faultsIntended the requested kinds of fault that this run can inject
/// @param outages what was out of order when
/// @param samples what the cluster said of itself; empty if it was not polled
/// @param events what the replicas waited for, and when a process stood still
/// @param voidReasons why the run may not show what it was meant to show: faults that failed,
///   clients that ended early
/// @param replicas the comparison of the replicas; null if they could not be compared
public record RunEvidence(
    String commit,
    long seed,
    int nodes,
    int clients,
    boolean foreign,
    boolean split,
    List<Operation> history,
    List<Operation> resolutions,
    List<String> faultsAsked,
    List<String> faultsLeftOut,
    List<Nemesis.Intended> faultsIntended,
    List<FaultLog.Event> faults,
    List<FaultLog.OutageSpan> outages,
    List<StateSample> samples,
    List<ProcessEvent> events,
    List<String> voidReasons,
    @Nullable ReplicaComparison replicas,
    HistoryCheck judgement) {
  public RunEvidence {
    history = List.copyOf(history);
    resolutions = List.copyOf(resolutions);
    faultsAsked = List.copyOf(faultsAsked);
    faultsLeftOut = List.copyOf(faultsLeftOut);
    faultsIntended = List.copyOf(faultsIntended);
    faults = List.copyOf(faults);
    outages = List.copyOf(outages);
    samples = List.copyOf(samples);
    events = List.copyOf(events);
    voidReasons = List.copyOf(voidReasons);
  }

  /// Counts the operations of unknown outcome whose request was not answered in any other attempt.
  long unresolved() {
    Set<String> answered =
        Stream.concat(history.stream(), resolutions.stream())
            .filter(Operation::isAnswered)
            .flatMap(operation -> Stream.ofNullable(operation.request()))
            .collect(Collectors.toSet());
    return history.stream()
        .filter(operation -> operation.outcome() instanceof Outcome.Unknown)
        .filter(operation -> operation.request() == null || !answered.contains(operation.request()))
        .count();
  }

  long beginNanos() {
    return history.stream().mapToLong(Operation::startNanos).min().orElse(0);
  }

  long endNanos() {
    return history.stream().mapToLong(Operation::endNanos).max().orElse(0);
  }

  /// Returns a line for each shard whose replicas differ; empty too if they were not compared.
  public List<String> differences() {
    return replicas == null ? List.of() : replicas.differences();
  }
}
