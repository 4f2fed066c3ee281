package io.ringhold.verify.report;

import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.PlacementRecorder.Placement;
import io.ringhold.verify.report.QuorumIntervals.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds standstills: times when a shard answered nobody although a quorum was up and connected.
///
/// A shard stands still while clients ask it for something and none gets an answer; a condition
/// that does not hold is an answer. Reads and writes are looked at each on their own, so that a
/// shard that only reads stands still too. What nobody asks for does not count, nor does an
/// operation on a key that never had an answer, since nobody can say which shard that belongs to,
/// nor a read that any replica may answer. A cluster that has just been founded has [#START] to
/// give its first answers.
final class AvailabilityChecker {
  /// It is a violation if a shard with a connected majority stalls its reads or writes for longer.
  static final Duration MAX = Duration.ofSeconds(10);

  /// The time allowed for a new cluster's first responses, with cold JVMs and all clients at once.
  static final Duration START = Duration.ofSeconds(30);

  /// Requests to a shard that are at most this far apart count as one continuous wait of clients.
  private static final long REST_NANOS_MAX = 1_000_000_000;

  /// The shortest time without responses that is reported. Shorter ones are the usual gaps.
  private static final Duration NOTABLE = Duration.ofMillis(100);

  /// How long after its end a fault is still blamed for a shard's unavailability, because a
  /// restarted node is cold, and takes over shards.
  private static final long AFTERMATH_NANOS = Duration.ofSeconds(5).toNanos();

  private static final Comparator<Standstill> BY_LENGTH = Comparator.comparing(Standstill::length);

  /// A time in which a shard stood still.
  ///
  /// @param writes whether it answered no write, rather than no read
  record Standstill(int shard, boolean writes, long beginNanos, long endNanos) {
    Duration length() {
      return Duration.ofNanos(endNanos - beginNanos);
    }

    private boolean isNotable() {
      return length().compareTo(NOTABLE) >= 0;
    }

    /// Returns the faults that were active during this unavailability, or ended up to 5 s before.
    private List<FaultLog.Event> suspects(List<FaultLog.Event> faults) {
      return faults.stream()
          .filter(fault ->
              fault.beginNanos() < endNanos && fault.endNanos() >= beginNanos - AFTERMATH_NANOS)
          .toList();
    }
  }

  /// The reads or the writes of one shard.
  record Traffic(int shard, boolean writes) {}

  private AvailabilityChecker() {}

  /// Returns each interval of at least 100 ms in which a shard with a connected majority answered
  /// no read, or no write. If a shard's reads or writes have only shorter such intervals, the
  /// longest of those is returned.
  static List<Standstill> of(
      List<Operation> history, List<Placement> placements, List<FaultLog.OutageSpan> outages) {
    List<Standstill> all = new ArrayList<>();
    Map<Integer, List<Span>> reach = new HashMap<>();
    long begin = history.stream().mapToLong(Operation::startNanos).min().orElse(0);
    long end = history.stream().mapToLong(Operation::endNanos).max().orElse(0);
    byTraffic(history)
        .forEach((traffic, operations) -> {
          List<Span> spans =
              reach.computeIfAbsent(
                  traffic.shard,
                  shard -> QuorumIntervals.of(shard, placements, outages, begin, end));
          List<Standstill> found =
              silencesInReach(operations, spans, begin + START.toNanos())
                  .map(silence ->
                      new Standstill(
                          traffic.shard, traffic.writes, silence.beginNanos(), silence.endNanos()))
                  .toList();
          found.stream().filter(Standstill::isNotable).forEach(all::add);
          found.stream().max(BY_LENGTH).filter(longest -> !longest.isNotable()).ifPresent(all::add);
        });
    return all;
  }

  static Map<Integer, Standstill> longestByShard(List<Standstill> standstills) {
    return standstills.stream()
        .collect(
            Collectors.toMap(
                Standstill::shard,
                standstill -> standstill,
                BinaryOperator.maxBy(BY_LENGTH),
                TreeMap::new));
  }

  /// Returns, for each kind of fault, the longest unavailability of a shard during or just after
  /// such a fault. An unavailability without any fault is listed under `none`.
  static Map<String, Duration> longestByFault(
      List<Standstill> standstills, List<FaultLog.Event> faults) {
    Map<String, Duration> longest = new TreeMap<>();
    faults.forEach(fault -> longest.put(fault.kind(), Duration.ZERO));
    for (Standstill standstill : standstills) {
      if (standstill.isNotable()) {
        List<String> kinds =
            standstill.suspects(faults).stream().map(FaultLog.Event::kind).toList();
        for (String kind : kinds.isEmpty() ? List.of("none") : kinds) {
          longest.merge(kind, standstill.length(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
      }
    }
    return longest;
  }

  static List<Violation> violations(Collection<Standstill> standstills, RunEvidence evidence) {
    return standstills.stream()
        .filter(standstill -> standstill.length().compareTo(MAX) > 0)
        .map(standstill ->
            new Violation(
                "standstill",
                "shard " + standstill.shard,
                "no %s was answered for %.1f s, from %.1f s after the beginning, though a majority of its voters was in reach; %s"
                    .formatted(
                        standstill.writes ? "write" : "read",
                        standstill.length().toNanos() / 1e9,
                        (standstill.beginNanos - evidence.beginNanos()) / 1e9,
                        inWords(standstill.suspects(evidence.faults()), evidence.beginNanos())),
                List.of()))
        .toList();
  }

  private static String inWords(List<FaultLog.Event> faults, long beginNanos) {
    if (faults.isEmpty()) {
      return "no fault was active or had just ended";
    }
    return faults.stream()
        .map(fault ->
            String.format(
                Locale.ROOT,
                "%s %s (%s) from %.1f to %.1f s",
                fault.kind(),
                fault.fault(),
                fault.what(),
                (fault.beginNanos() - beginNanos) / 1e9,
                (fault.endNanos() - beginNanos) / 1e9))
        .collect(Collectors.joining(", ", "faults: ", ""));
  }

  static Map<Traffic, List<Operation>> byTraffic(List<Operation> history) {
    Map<String, Integer> shards = new HashMap<>();
    for (Operation operation : history) {
      if (operation.outcome() instanceof Outcome.Ok(Receipt receipt, var _, var _, var _)) {
        key(operation).ifPresent(key -> shards.put(key, receipt.shard()));
      }
    }
    return history.stream()
        .filter(operation -> key(operation).filter(shards::containsKey).isPresent())
        .collect(
            Collectors.groupingBy(operation ->
                new Traffic(
                    shards.getOrDefault(key(operation).orElseThrow(), -1),
                    operation.action().isWrite())));
  }

  private static Optional<String> key(Operation operation) {
    return switch (operation.action()) {
      case Action.Write write -> Optional.of(write.key());
      case Action.Get(var key, var level) ->
          level instanceof ReadLevel.Linearizable ? Optional.of(key) : Optional.empty();
      // Without an answer it may have waited for another shard, of which it wrote keys too.
      case Action.Batch(var puts) ->
          operation.isAnswered() ? Optional.of(puts.getFirst().key()) : Optional.empty();
      case Verb verb ->
          isWriteOfOneShard(verb, operation.outcome())
              ? verb.writes().stream().findFirst()
              : Optional.empty();
      case Action.Scan _, Action.Filler _ -> Optional.empty();
    };
  }

  /// Whether a request is a single-key write, whose latency depends on one shard only. A success
  /// without a receipt does not count, because it has written nothing.
  private static boolean isWriteOfOneShard(Verb verb, Outcome outcome) {
    return switch (verb.name()) {
      case SET, KEEP_TTL, SET_TTL, INCREMENT ->
          !(outcome instanceof Outcome.Ok ok) || ok.receipt() != null;
      case DELETE_MANY, DELETE_RANGE, GET_MANY, GET_TTL, COUNT, SCAN_KEYS -> false;
    };
  }

  /// Returns the intervals within `reach` (when the shard had a majority) in which clients waited
  /// and got no response. Time counts only from the earlier of the first response and `started`.
  private static Stream<Span> silencesInReach(
      List<Operation> operations, List<Span> reach, long started) {
    long[] answers =
        operations.stream()
            .filter(Operation::isAnswered)
            .mapToLong(Operation::endNanos)
            .sorted()
            .toArray();
    long from = answers.length == 0 ? started : Math.min(answers[0], started);
    return silences(operations, answers).stream()
        .flatMap(silence ->
            reach.stream()
                .map(span ->
                    new Span(
                        Math.max(from, Math.max(silence.beginNanos(), span.beginNanos())),
                        Math.min(silence.endNanos(), span.endNanos()))))
        .filter(span -> span.endNanos() > span.beginNanos());
  }

  /// Returns the intervals in which some client waited, split at the response times in `answers`.
  private static List<Span> silences(List<Operation> operations, long[] answers) {
    List<Span> silences = new ArrayList<>();
    int next = 0;
    for (Span asked : asked(operations)) {
      long since = asked.beginNanos();
      for (; next < answers.length && answers[next] <= asked.endNanos(); next++) {
        silences.add(new Span(since, answers[next]));
        since = answers[next];
      }
      silences.add(new Span(since, asked.endNanos()));
    }
    return silences;
  }

  /// Returns the intervals in which some request was in flight, joined across gaps of up to 1 s.
  private static List<Span> asked(List<Operation> operations) {
    List<Operation> sorted = new ArrayList<>(operations);
    Collections.sort(sorted, Comparator.comparingLong(Operation::startNanos));
    List<Span> asked = new ArrayList<>();
    for (Operation operation : sorted) {
      long begin = operation.startNanos();
      long end = operation.endNanos();
      if (!asked.isEmpty() && begin <= asked.getLast().endNanos() + REST_NANOS_MAX) {
        Span last = asked.removeLast();
        begin = last.beginNanos();
        end = Math.max(last.endNanos(), end);
      }
      asked.add(new Span(begin, end));
    }
    return asked;
  }
}
