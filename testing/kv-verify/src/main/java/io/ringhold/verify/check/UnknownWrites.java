package io.ringhold.verify.check;

import io.ringhold.client.Condition;
import io.ringhold.client.Receipt;
import io.ringhold.verify.check.ShardVersions.Gap;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/// Works out which shard versions each write of unknown outcome may have taken, if nobody read it.
final class UnknownWrites {
  /// How long a write may still be applied after its client gave up. No fault delays it longer.
  private static final long LATE_NANOS = Duration.ofMinutes(2).toNanos();

  /// How many later acknowledged writes prove that a client has stopped resending a request. A
  /// client resends its last 8, so up to 15 others (7 older, 8 newer) can be answered meanwhile.
  private static final int REPEATED_UNTIL = 16;

  /// A group of one client's writes to a shard. Each write tells the shard which earlier ones the
  /// client has abandoned, and the shard then no longer applies those.
  ///
  /// @param repeated the session and key of requests that are sent again and again; empty for all
  ///   others
  private record Session(int shard, int client, String repeated) {
    static Session of(int shard, Operation source, Action.Write write) {
      String request = source.request();
      String repeated =
          request == null ? "" : request.substring(0, request.indexOf(':') + 1) + write.key();
      return new Session(shard, source.process(), repeated);
    }
  }

  private final Map<String, KeyHistory> keys;
  private final RunningMaximum<Operation> underWay = new RunningMaximum<>(Operation::endNanos);
  private final Map<Session, NavigableMap<Long, VersionedWrite>> answered = new HashMap<>();
  private final Map<Integer, List<VersionedWrite>> unknown = new HashMap<>();
  private final NavigableSet<Long> perhaps = new TreeSet<>();

  UnknownWrites(
      List<Operation> history, Collection<VersionedWrite> changes, Map<String, KeyHistory> keys) {
    this.keys = keys;
    // A write that awaited its resolution has held back no session that was still in use.
    history.stream()
        .filter(operation -> !operation.isResolution())
        .forEach(operation -> underWay.mark(operation.startNanos(), operation));
    Map<String, Integer> verbShards = verbShards(changes);
    for (VersionedWrite change : changes) {
      int shard = change.shard(keys);
      if (!change.isKnown() && change.source().action() instanceof Verb verb) {
        for (String key : verb.writes()) {
          unknown
              .computeIfAbsent(
                  verbShards.getOrDefault(key, KeyHistory.NOBODY), _ -> new ArrayList<>())
              .add(change);
        }
      } else if (!change.isKnown()) {
        unknown.computeIfAbsent(shard, _ -> new ArrayList<>()).add(change);
      } else if (shard == KeyHistory.NOBODY) {
        LongStream.rangeClosed(change.first(), change.last()).forEach(perhaps::add);
      } else if (change.receipt() != null
          && change.source().action() instanceof Action.Write write) {
        answered
            .computeIfAbsent(Session.of(shard, change.source(), write), _ -> new TreeMap<>())
            .put(change.source().startNanos(), change);
      }
    }
  }

  /// Maps each key of an acknowledged increment, TTL or other [Verb] write to its shard.
  private static Map<String, Integer> verbShards(Collection<VersionedWrite> changes) {
    Map<String, Integer> shards = new HashMap<>();
    for (VersionedWrite change : changes) {
      if (change.source().action() instanceof Verb verb
          && change.receipt() instanceof Receipt receipt) {
        verb.writes().forEach(key -> shards.put(key, receipt.shard()));
      }
    }
    return shards;
  }

  /// Returns the writes of unknown outcome that a shard may have applied. A write to a key whose
  /// shard is unknown may have gone to any shard.
  List<VersionedWrite> in(ShardVersions log) {
    List<VersionedWrite> here = new ArrayList<>(unknown.getOrDefault(log.shard(), List.of()));
    here.addAll(unknown.getOrDefault(KeyHistory.NOBODY, List.of()));
    return here;
  }

  /// Counts the versions in a shard's gap that also occur as the version of a write whose shard is
  /// unknown. Such a write may fill that part of the gap, or may belong to another shard.
  int perhapsTaken(Gap gap) {
    return perhaps.subSet(gap.first(), true, gap.last(), true).size();
  }

  /// Whether a write of unknown outcome may have got a version strictly between the two bounds.
  boolean mayHaveTaken(VersionedWrite doubt, ShardVersions log, long above, long below) {
    VersionRange before = before(doubt, log);
    return log.hasGap(Math.max(above, before.from()), Math.min(below, before.to()));
  }

  /// Returns the range of versions that the shard may have been at when it applied a write of
  /// unknown outcome, judging by the write's times and conditions.
  VersionRange before(VersionedWrite doubt, ShardVersions log) {
    Operation write = doubt.source();
    long latest = write.endNanos() + (write.isOk() ? 0 : LATE_NANOS);
    var states =
        new VersionRange(
            log.answeredBefore(write.startNanos()),
            Math.min(log.begunAfter(latest), givenUp(write, log)));
    for (Action.Write part : VersionedWrite.writes(write.action())) {
      KeyHistory key = key(part);
      if (key.shard() == log.shard()) {
        states =
            states.and(
                switch (part.condition()) {
                  case Condition.None() -> VersionRange.ALL;
                  case Condition.IfVersion(long version) -> VersionRange.showing(key, version);
                  case Condition.IfAbsent() -> VersionRange.without(key, states.from());
                });
      }
    }
    return states;
  }

  /// Returns the shard version from which on an unanswered write can no longer be applied, because
  /// a later write of the same client has told the shard to drop it. It is [Long#MAX_VALUE] if no
  /// such write is known, and for batches, which nodes may split.
  private long givenUp(Operation source, ShardVersions log) {
    Operation last = underWay.before(source.endNanos() + 1);
    if (last == null || !(source.action() instanceof Action.Write write)) {
      return Long.MAX_VALUE;
    }
    NavigableMap<Long, VersionedWrite> later = answered.get(Session.of(log.shard(), source, write));
    if (later == null) {
      return Long.MAX_VALUE;
    }
    int needed = source.request() == null ? 1 : REPEATED_UNTIL;
    LongSummaryStatistics versions =
        later.tailMap(last.endNanos(), false).values().stream()
            .limit(needed)
            .mapToLong(VersionedWrite::first)
            .summaryStatistics();
    return versions.getCount() < needed ? Long.MAX_VALUE : versions.getMax();
  }

  /// Returns the version from which on a write of unknown outcome cannot have been applied, as the
  /// last read of one of its keys would then have seen it; [Long#MAX_VALUE] without such a bound.
  long unseenFrom(VersionedWrite doubt, ShardVersions log) {
    return VersionedWrite.writes(doubt.source().action()).stream()
        .mapToLong(write -> unseenFrom(key(write), log))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private static long unseenFrom(KeyHistory key, ShardVersions log) {
    KeyOperation.Read last = key.lastRead();
    if (last == null || log.answeredBefore(last.start()) < log.lastMissing()) {
      return Long.MAX_VALUE;
    }
    if (last.version() != 0) {
      return last.version();
    }
    return key.mayVanish() ? Long.MAX_VALUE : key.writes().isEmpty() ? 0 : key.writes().lastKey();
  }

  private KeyHistory key(Action.Write write) {
    return Objects.requireNonNull(keys.get(write.key()));
  }
}
