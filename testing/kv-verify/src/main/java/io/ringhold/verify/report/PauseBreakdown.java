package io.ringhold.verify.report;

import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.nemesis.FaultLog.OutageSpan;
import io.ringhold.verify.nemesis.PlacementRecorder;
import io.ringhold.verify.nemesis.PlacementRecorder.Placement;
import io.ringhold.verify.nemesis.ProcessEvent;
import io.ringhold.verify.nemesis.ProcessEvent.Changed;
import io.ringhold.verify.nemesis.ProcessEvent.Condition;
import io.ringhold.verify.nemesis.ProcessEvent.Stalled;
import io.ringhold.verify.nemesis.ProcessEvent.Started;
import io.ringhold.verify.report.AvailabilityChecker.Standstill;
import io.ringhold.verify.report.AvailabilityChecker.Traffic;
import io.ringhold.verify.report.Pause.Cause;
import io.ringhold.verify.report.Pause.Part;
import io.ringhold.verify.report.ShardMoment.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Splits a standstill at each moment at which the evidence changes, and asks [ShardMoment] what
/// the shard waited for in between.
record PauseBreakdown(
    List<Placement> placements, List<OutageSpan> outages, List<ProcessEvent> events) {
  /// The report breaks a shard's unavailability down by cause if it lasts longer than this.
  static final Duration LONG = Duration.ofSeconds(3);

  /// The causes that delay only writes, and never reads.
  private static final Set<Cause> OF_WRITES_ONLY =
      Set.of(Cause.COMMIT, Cause.WRITE_QUEUE, Cause.HANDOVER);

  /// The longest time from recording a fault until it takes effect. Its node may log until then.
  private static final long STRIKING_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  private record Slice(Wait waitsFor, long beginNanos, long endNanos) {}

  PauseBreakdown {
    events = events.stream().sorted(Comparator.comparingLong(ProcessEvent::nanos)).toList();
  }

  /// Breaks down by cause each time that a shard was unavailable for over 3 s, in time order.
  static List<Pause> of(List<Standstill> standstills, RunEvidence evidence) {
    List<Standstill> longOnes =
        standstills.stream()
            .filter(standstill -> standstill.length().compareTo(LONG) > 0)
            .sorted(Comparator.comparingLong(Standstill::beginNanos))
            .toList();
    if (longOnes.isEmpty()) {
      return List.of();
    }
    var breakdown =
        new PauseBreakdown(
            PlacementRecorder.of(evidence.samples()), evidence.outages(), evidence.events());
    Map<Traffic, List<Operation>> traffic = AvailabilityChecker.byTraffic(evidence.history());
    long runBeginNanos = evidence.beginNanos();
    return longOnes.stream()
        .map(one ->
            new Pause(
                one.shard(),
                one.writes(),
                Duration.ofNanos(one.beginNanos() - runBeginNanos),
                breakdown.parts(
                    one, traffic.getOrDefault(new Traffic(one.shard(), one.writes()), List.of()))))
        .toList();
  }

  /// Splits a time in which a shard answered nothing into consecutive parts by cause, in whole
  /// milliseconds. `operations` are the shard's reads or writes.
  List<Part> parts(Standstill standstill, List<Operation> operations) {
    List<Part> parts = new ArrayList<>();
    for (Slice slice : slices(standstill)) {
      Duration length =
          millisInto(standstill, slice.endNanos())
              .minus(millisInto(standstill, slice.beginNanos()));
      var part = new Part(cause(slice, standstill, operations), slice.waitsFor().nodes(), length);
      if (!parts.isEmpty() && parts.getLast().cause() == part.cause()) {
        parts.add(parts.removeLast().plus(part));
      } else if (!length.isZero()) {
        parts.add(part);
      }
    }
    return parts;
  }

  private static Cause cause(Slice slice, Standstill standstill, List<Operation> operations) {
    Cause cause = slice.waitsFor().cause();
    boolean explains =
        cause != Cause.UNEXPLAINED && (standstill.writes() || !OF_WRITES_ONLY.contains(cause));
    return explains ? cause : toldToClients(slice, operations);
  }

  private static Duration millisInto(Standstill standstill, long nanos) {
    return Duration.ofMillis(Duration.ofNanos(nanos - standstill.beginNanos()).toMillis());
  }

  private List<Slice> slices(Standstill standstill) {
    List<Slice> slices = new ArrayList<>();
    long from = standstill.beginNanos();
    for (long to : ends(standstill)) {
      Wait wait = moment(standstill.shard(), from, to).waitsFor();
      boolean goesOn = !slices.isEmpty() && slices.getLast().waitsFor().equals(wait);
      slices.add(new Slice(wait, goesOn ? slices.removeLast().beginNanos() : from, to));
      from = to;
    }
    return slices;
  }

  /// Returns when voters, outages or logged states change during a standstill, plus its end time.
  private Set<Long> ends(Standstill standstill) {
    var moments = new TreeSet<>(List.of(standstill.endNanos()));
    placements.forEach(one -> moments.addAll(List.of(one.beginNanos(), one.endNanos())));
    outages.forEach(one -> moments.addAll(List.of(one.beginNanos(), one.endNanos())));
    for (ProcessEvent event : events) {
      moments.add(event.nanos());
      if (event instanceof Stalled stall) {
        moments.add(stall.endNanos());
      }
    }
    return moments.subSet(standstill.beginNanos(), false, standstill.endNanos(), true);
  }

  private ShardMoment moment(int shard, long from, long to) {
    Map<String, Changed> replicas = new HashMap<>();
    Set<String> stalled = new HashSet<>();
    for (ProcessEvent event : events.stream().takeWhile(one -> one.nanos() <= from).toList()) {
      switch (event) {
        case Started(var node, long nanos) ->
            replicas.put(node, new Changed(node, nanos, shard, 0, Condition.CLOSED));
        case Changed change when change.shard() == shard -> replicas.put(change.process(), change);
        case Stalled stall when stall.endNanos() > from -> stalled.add(stall.process());
        case Changed _, Stalled _ -> {}
      }
    }
    return new ShardMoment(
        QuorumIntervals.voters(shard, placements, from, to),
        QuorumIntervals.outage(outages, from, to),
        replicas,
        replicas.values().stream()
            .filter(replica -> isSilenced(replica, from))
            .map(Changed::process)
            .collect(Collectors.toSet()),
        stalled,
        placements.stream()
            .anyMatch(one ->
                one.beginNanos() < to
                    && one.endNanos() > from
                    && !one.voters().containsKey(shard)));
  }

  /// Whether an outage covers a node at `nanos`, and the node's latest log event `last` is from
  /// before that fault took effect. The outage alone would also match a slow or recovered node.
  private boolean isSilenced(Changed last, long nanos) {
    return outages.stream()
        .filter(span -> span.beginNanos() <= nanos && span.endNanos() > nanos)
        .filter(span -> span.outage().down().contains(last.process()))
        .anyMatch(span -> last.nanos() < span.beginNanos() + STRIKING_NANOS_MAX);
  }

  /// Returns the error cause (overload, no connection or a split) shared by over half of the
  /// requests that ended in the slice, or UNEXPLAINED. Only clients see these errors, no replica.
  private static Cause toldToClients(Slice slice, List<Operation> operations) {
    List<Cause> causes =
        operations.stream()
            .filter(one -> one.endNanos() > slice.beginNanos() && one.endNanos() < slice.endNanos())
            .map(one -> causeOf(one.outcome()))
            .toList();
    return Stream.of(Cause.ADMISSION, Cause.CONNECTION, Cause.SPLIT)
        .filter(cause -> 2 * causes.stream().filter(cause::equals).count() > causes.size())
        .findFirst()
        .orElse(Cause.UNEXPLAINED);
  }

  private static Cause causeOf(Outcome outcome) {
    return switch (outcome instanceof Outcome.Failed failed ? failed.reason() : "") {
      case "OVERLOADED" -> Cause.ADMISSION;
      case "SHARD_SPLIT" -> Cause.SPLIT;
      case "UNREACHABLE" -> Cause.CONNECTION;
      default -> Cause.UNEXPLAINED;
    };
  }
}
