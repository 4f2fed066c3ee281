package io.ringhold.server.request;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.routing.FanOut;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.PollRounds;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Reads the change histories of shards from their leaders, for local watchers and for backups.
public final class ChangeHistoryReader implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// The pause between two polls of a shard, so that its leader sends fewer, larger pages.
  private static final Duration BETWEEN_PAGES = Duration.ofMillis(5);

  final Time time;
  final Set<Watcher> waiting = ConcurrentHashMap.newKeySet();
  final Counter sent;
  final Counter stalled;
  final ChangeCacheBudget cacheBudget;
  private final Counter gone;
  private final KeyspaceResolver keyspaces;
  private final LeaderDispatcher leaders;
  private final PollRounds rounds;
  private final ChangeHistory.Bounds bounds;
  private final LongSupplier nowMs;
  private final Map<ChangeHistory.Source, ChangeCache> feeds = new ConcurrentHashMap<>();
  private final AtomicLong archivedAtMs = new AtomicLong();
  private final MeterRegistry registry;
  private final List<Gauge> gauges;

  public ChangeHistoryReader(
      KeyspaceResolver keyspaces,
      LeaderDispatcher leaders,
      ChangeHistory.Bounds bounds,
      Time time,
      LongSupplier nowMs,
      MeterRegistry registry) {
    this.keyspaces = keyspaces;
    this.leaders = leaders;
    this.bounds = bounds;
    this.time = time;
    this.nowMs = nowMs;
    cacheBudget = ChangeCacheBudget.ofHeap(feeds::size);
    rounds = new PollRounds(time, BETWEEN_PAGES);
    gone =
        Counter.builder("ringhold.history.gone")
            .description("Reads of a history that the shard no longer had.")
            .register(registry);
    sent =
        Counter.builder("ringhold.watch.changes")
            .description("Changes that were sent to watchers.")
            .register(registry);
    stalled =
        Counter.builder("ringhold.watch.stalled")
            .description("gRPC watches that the node ended because the client stopped reading.")
            .register(registry);
    this.registry = registry;
    gauges =
        List.of(
            Gauge.builder("ringhold.watchers", waiting::size)
                .description("Watchers that wait for changes.")
                .register(registry),
            Gauge.builder("ringhold.backup.archived.timestamp", () -> archivedAtMs.get() / 1e3)
                .baseUnit("seconds")
                .description("kv backup follow has stored all changes before this time.")
                .register(registry));
  }

  /// Removes the gauges: a recovery restarts the node in-process, and a registry keeps old gauges.
  @Override
  public void close() {
    gauges.forEach(registry::remove);
  }

  /// Returns the time up to which `kv backup follow` has stored all changes, or 0 if unknown.
  public long archivedAtMs() {
    return archivedAtMs.get();
  }

  /// Returns the cache of a shard's changes with `range` subscribed, and starts polling if needed.
  ///
  /// @param newest the shard's version, if the caller has just read it. A new feed begins there
  ChangeCache feed(ChangeHistory.Source source, KeyRange range, OptionalLong newest) {
    ChangeCache cache =
        feeds.computeIfAbsent(
            source, _ -> WatchFeed.start(source, range, newest, this, () -> feeds.remove(source)));
    cache.want(range);
    return cache;
  }

  /// Makes the shards record their changes, and returns the newest version of each.
  List<Long> newestVersions(List<ChangeHistory.Source> sources) throws InterruptedException {
    return FanOut.run(
        sources,
        source -> leaders.otherLeader(source.shard()),
        source -> read(source.after(OptionalLong.empty(), false), false).version());
  }

  /// Reads a page of changes after a short pause, in one RPC with other polls to the same node.
  ChangeHistory.Page readInNextRound(ChangeHistory.Query query) throws InterruptedException {
    return rounds.inNextRound(
        leaders.otherLeader(query.source().shard()), () -> read(query, false));
  }

  /// Reads a page of a shard's change history from its leader, or throws a [Failure]. With
  /// `endsHere` set, it fails instead of asking another node.
  public ChangeHistory.Page read(ChangeHistory.Query query, boolean endsHere)
      throws InterruptedException {
    keyspaces.requireLeasesAndHistories();
    if (query.source().shard() < 0) {
      throw Errors.verbRefused("UNKNOWN_SHARD", "the meta group has no history");
    }
    archivedAtMs.accumulateAndGet(query.archivedAtMs(), Math::max);
    var dispatch = new DispatchContext(time.after(TIMEOUT), endsHere);
    OptionalInt recorded =
        keyspaces.allows(Feature.KEYSPACE_HISTORY)
            ? query.source().filter().keyspace()
            : OptionalInt.empty();
    return leaders.history(
        query,
        dispatch,
        replica -> {
          try {
            return replica.history(query, bounds, recorded, nowMs.getAsLong(), dispatch.deadline());
          } catch (Failure failure) {
            gone.increment(failure.is(Errors.HISTORY_GONE) ? 1 : 0);
            throw failure;
          }
        });
  }
}
