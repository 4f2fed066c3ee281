package io.ringhold.verify.check;

import io.ringhold.client.Condition;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A sharded store that keeps its promises by construction: it does one thing after the other.
///
/// It remembers all states, so that a read can be of an earlier one. Times are milliseconds.
final class SimulatedStore {
  /// @param session whose requests are acknowledged together
  /// @param id larger than that of all earlier requests
  /// @param acknowledgedBelow no request of the session before this one is repeated
  record Request(int session, long id, long acknowledgedBelow, Action action) {}

  private record Value(@Nullable String value, long version, long expiresAt) {}

  private static final class Shard {
    final int number;

    /// By key and position in the log.
    final NavigableMap<String, NavigableMap<Long, Value>> states = new TreeMap<>();

    final List<Long> times = new ArrayList<>();
    final Map<Long, Outcome> answers = new HashMap<>();
    final Map<Integer, Long> forgottenBelow = new HashMap<>();
    long version;

    Shard(int number) {
      this.number = number;
    }

    Receipt receipt(long index) {
      return new Receipt(number, 1, index);
    }

    Optional<Value> at(String key, long index, long now) {
      return Optional.ofNullable(states.get(key))
          .map(versions -> versions.floorEntry(index))
          .map(entry -> entry.getValue())
          .filter(value -> value.value != null && value.expiresAt > now);
    }
  }

  private final Random random;
  private final List<Shard> shards;
  private final Predicate<Action> forgets;

  /// @param forgets which writes are answered and not carried out
  SimulatedStore(Random random, int shards, Predicate<Action> forgets) {
    this.random = random;
    this.shards = IntStream.range(0, shards).mapToObj(Shard::new).toList();
    this.forgets = forgets;
  }

  private Shard shardOf(String key) {
    String tag = key.contains("}") ? key.substring(key.indexOf('{'), key.indexOf('}')) : key;
    return shards.get(Math.floorMod(tag.hashCode(), shards.size()));
  }

  // ---- Writes.

  Outcome write(Request request, long now) {
    if (request.action instanceof Action.Filler(int writes)) {
      Shard shard = shards.get(random.nextInt(shards.size()));
      shard.times.add(now);
      shard.version += writes;
      return new Outcome.Ok(
          shard.receipt(shard.times.size()),
          List.of(shard.version - writes + 1, shard.version),
          List.of());
    }
    List<? extends Action.Write> writes = VersionedWrite.writes(request.action);
    Shard shard = shardOf(writes.getFirst().key());
    if (request.id < shard.forgottenBelow.getOrDefault(request.session, 0L)) {
      return new Outcome.Unknown("SESSION_EXPIRED");
    }
    Outcome answer = shard.answers.get(request.id);
    if (answer == null) {
      answer = apply(shard, writes, forgets.test(request.action), now);
      shard.answers.put(request.id, answer);
      shard.forgottenBelow.merge(request.session, request.acknowledgedBelow, Math::max);
    }
    return answer;
  }

  private static Outcome apply(
      Shard shard, List<? extends Action.Write> writes, boolean forgets, long now) {
    shard.times.add(now);
    long index = shard.times.size();
    for (int i = 0; i < writes.size(); i++) {
      long version = shard.at(writes.get(i).key(), index, now).map(Value::version).orElse(0L);
      boolean holds =
          switch (writes.get(i).condition()) {
            case Condition.None() -> true;
            case Condition.IfAbsent() -> version == 0;
            case Condition.IfVersion(long wanted) -> version == wanted;
          };
      if (!holds) {
        return new Outcome.Failed("CONDITION_FAILED", i, version);
      }
    }
    List<Long> versions = new ArrayList<>();
    for (Action.Write write : writes) {
      versions.add(++shard.version);
      Value value =
          write instanceof Action.Put put
              ? new Value(
                  put.value(), shard.version, put.ttlMs() == 0 ? Long.MAX_VALUE : now + put.ttlMs())
              : new Value(null, 0, Long.MAX_VALUE);
      if (!forgets) {
        shard.states.computeIfAbsent(write.key(), _ -> new TreeMap<>()).put(index, value);
      }
    }
    return new Outcome.Ok(shard.receipt(index), versions, List.of());
  }

  // ---- Reads.

  /// @param begun when the client began to ask
  Outcome get(Action.Get get, long begun, long now) {
    Shard shard = shardOf(get.key());
    int newest = shard.times.size();
    int least =
        switch (get.level()) {
          case ReadLevel.Linearizable() -> newest;
          case ReadLevel.Session(var receipt) -> (int) receipt.index();
          case ReadLevel.Bounded(var age) -> appliedBefore(shard, begun - age.toMillis());
          case ReadLevel.Stale() -> 0;
        };
    int index = random.nextInt(least, newest + 1);
    long time = index == newest ? now : index == 0 ? 0 : shard.times.get(index - 1);
    return new Outcome.Ok(
        shard.receipt(index),
        List.of(),
        shard.at(get.key(), index, time).map(value -> found(get.key(), value)).stream().toList());
  }

  private static int appliedBefore(Shard shard, long time) {
    int count = shard.times.size();
    while (count > 0 && shard.times.get(count - 1) >= time) {
      count--;
    }
    return count;
  }

  private static Outcome.Found found(String key, Value value) {
    return new Outcome.Found(key, String.valueOf(value.value), value.version);
  }

  /// Reads page after page, and of each shard more than one page needs, like the real one.
  final class Scan {
    private final class Part {
      final Shard shard;
      final Deque<Outcome.Found> ahead = new ArrayDeque<>();
      @Nullable NavigableMap<String, NavigableMap<Long, Value>> rest;

      Part(Shard shard) {
        this.shard = shard;
        var range = HistoryByKey.within(shard.states, action.prefix());
        this.rest = action.reverse() ? range.descendingMap() : range;
      }

      void readIfEmpty(long now, List<Receipt> receipts) {
        if (!ahead.isEmpty() || rest == null) {
          return;
        }
        receipts.add(shard.receipt(shard.times.size()));
        for (String key : rest.keySet()) {
          shard.at(key, shard.times.size(), now).ifPresent(value -> ahead.add(found(key, value)));
          if (ahead.size() == rowsPerRead) {
            rest = rest.tailMap(key, false);
            return;
          }
        }
        rest = null;
      }
    }

    private final Action.Scan action;
    private final int rowsPerPage;
    private final int rowsPerRead;
    private final List<Part> parts;
    private final List<Outcome.Found> entries = new ArrayList<>();
    private final List<Outcome.Page> pages = new ArrayList<>();

    Scan(Action.Scan action, int rowsPerPage) {
      this.action = action;
      this.rowsPerPage = rowsPerPage;
      this.rowsPerRead = Math.max(2, 2 * rowsPerPage / shards.size());
      this.parts = shards.stream().map(Part::new).toList();
    }

    /// Whether there is another page.
    boolean next(long now) {
      List<Receipt> receipts = new ArrayList<>();
      Comparator<Part> byKey = Comparator.comparing(part -> part.ahead.getFirst().key());
      int rows = 0;
      for (; rows < rowsPerPage; rows++) {
        parts.forEach(part -> part.readIfEmpty(now, receipts));
        var next =
            parts.stream()
                .filter(part -> !part.ahead.isEmpty())
                .min(action.reverse() ? byKey.reversed() : byKey);
        if (next.isEmpty()) {
          break;
        }
        entries.add(next.get().ahead.removeFirst());
      }
      pages.add(new Outcome.Page(rows, receipts));
      return parts.stream().anyMatch(part -> part.rest != null || !part.ahead.isEmpty());
    }

    Outcome outcome() {
      return new Outcome.Ok(null, List.of(), entries, pages);
    }
  }
}
