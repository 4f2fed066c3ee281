package io.ringhold.server.request;

import static java.util.Objects.requireNonNull;

import io.ringhold.available.OperationContract;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.KeyHash;
import io.ringhold.ring.Sharding;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.ChangeEvent;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.KeyFilter;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// One client's watch. It holds only a position and no queue, so a slow client costs no memory.
public final class Watcher {
  private static final Duration PROGRESS = Duration.ofMillis(750);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(3);

  /// How long a watch stream lasts. The client then opens another, perhaps to another node.
  private static final Duration LIFETIME = Duration.ofMinutes(5);

  /// @param end empty for the end of the keyspace
  /// @param position the resume token, or empty to begin now or after `afterVersion`
  public record Options(
      String keyspace,
      Bytes start,
      Bytes end,
      boolean oldValues,
      String position,
      OptionalLong afterVersion) {
    public boolean beginsAfterVersion() {
      return afterVersion.isPresent() && position.isEmpty();
    }
  }

  /// @param changes the changes, whose keys have no keyspace prefix
  /// @param position the resume token that continues after these changes
  public record Page(List<ChangeEvent> changes, String position) {}

  private record Outage(Failure why, Deadline retryAt) {}

  private final Requests requests;
  private final ChangeHistoryReader histories;
  private final Time time;
  private final Caller caller;
  private final ResponseMemory memory;
  private final Options options;
  private final Keyspace keyspace;
  private final KeyRange range;

  /// The hash that all watched keys share, or empty if they can be in any shard.
  private final OptionalLong hash;

  private final KeyAccess access;
  private final WatchResumeToken position;
  private final Deadline end;
  private final Semaphore news = new Semaphore(0);
  private final Map<Integer, Outage> outages = new HashMap<>();

  /// The index of the shard polled last. It starts at random, so short streams favour no shard.
  private int turn = ThreadLocalRandom.current().nextInt(Short.MAX_VALUE);

  Watcher(Requests requests, Caller caller, Options options) throws InterruptedException {
    this.requests = requests;
    this.caller = caller;
    this.options = options;
    histories = requests.histories();
    time = requests.time();
    memory = caller.call().memory();
    keyspace = requests.keyspaces().named(caller, options.keyspace(), OperationContract.WATCH);
    range = RequestLimits.range(keyspace, options.start(), options.end());
    hash = StorageKeys.commonHash(range);
    access = KeyAccess.read("watch", range);
    position =
        new WatchResumeToken(requests.keyspaces().state().get().clusterId() + "/" + keyspace.id());
    end = time.after(LIFETIME);
  }

  Watcher begin() throws InterruptedException {
    BlockingTask<Watcher> find = this::findPosition;
    return BlockingTask.await(
        requests.authorizer().pass(caller.who(), access, 0, find::runHere, _ -> 0));
  }

  private Watcher findPosition() throws InterruptedException {
    memory.admitWatch(caller.who());
    if (options.beginsAfterVersion()) {
      startAfter(options.afterVersion().orElseThrow(), options.start());
    } else if (options.position().isEmpty()) {
      startNow();
    } else {
      position.decode(options.position());
      position.requireFollowed(hash);
    }
    return this;
  }

  private void startAfter(long version, Bytes key) throws InterruptedException {
    boolean isOneKey = options.end().equals(key.next());
    if (!isOneKey && !KeyHash.shareTag(key.array(), options.end().array())) {
      throw Errors.invalid(
          "INVALID_POSITION",
          "each shard has its own versions, so a watch can begin after a version only for one key, or for a prefix with a whole {tag}. Watch from now, and then read the keys");
    }
    Sharding sharding = startNow();
    // If the key is still at that version, the watch needs no history, which may not exist.
    if (isOneKey
        && BlockingTask.await(requests.strong().get(caller, keyspace, key, null)).entry()
            instanceof UserEntry now
        && now.version() == version) {
      return;
    }
    int shard = sharding.shardOf(key.array());
    if (Long.compareUnsigned(version, position.of(sharding.arcOf(shard))) > 0) {
      throw Errors.invalid(
          "INVALID_POSITION",
          "shard %d, which has these keys, has not reached version %s. Use the version of one of these keys"
              .formatted(shard, Long.toUnsignedString(version)));
    }
    position.advance(sharding.arcOf(shard), version);
  }

  private Sharding startNow() throws InterruptedException {
    Sharding sharding = requests.strong().shards().sharding();
    position.beginEmpty();
    List<ChangeHistory.Source> sources =
        alignPosition(sharding).stream().map(shard -> source(sharding, shard)).toList();
    List<Long> versions = histories.newestVersions(sources);
    for (int i = 0; i < sources.size(); i++) {
      position.advance(sources.get(i).arc(), versions.get(i));
      var _ = histories.feed(sources.get(i), range, OptionalLong.of(versions.get(i)));
    }
    return sharding;
  }

  /// Returns the shards that this watch follows, and gives the resume token one version for each.
  ///
  /// Keys with one hash need only one shard, but older builds cannot resume from such a token. So
  /// all are followed until the feature level, or a token for one shard, shows that none is left.
  private List<Integer> alignPosition(Sharding sharding) {
    if (hash.isPresent()
        && (position.isNarrow() || requests.keyspaces().allows(Feature.SINGLE_SHARD_READS))) {
      int shard = sharding.shardAt(hash.getAsLong());
      position.narrowTo(sharding.arcOf(shard));
      return List.of(shard);
    }
    position.divide(sharding);
    return IntStream.range(0, sharding.shards()).boxed().toList();
  }

  private ChangeHistory.Source source(Sharding sharding, int shard) {
    return new ChangeHistory.Source(
        shard, sharding.arcOf(shard), options.oldValues(), KeyFilter.of(keyspace.id()));
  }

  public Page progress() {
    return new Page(List.of(), position.encode());
  }

  public boolean hasNext() {
    return time.until(end) > 0;
  }

  /// Adds to the metric of watches that the node has ended because their client stopped reading.
  public void stalled() {
    histories.stalled.increment();
  }

  /// Waits up to 750 ms for changes. If none come, the page has only the resume token.
  public Result<Page> next() {
    return Result.of(() -> {
      histories.waiting.add(this);
      try {
        return new Page(await(time.after(PROGRESS)), position.encode());
      } catch (Failure failure) {
        if (!failure.is(Errors.QUOTA_EXCEEDED)) {
          throw failure;
        }
        time.pass(Collections.min(List.of(requireNonNull(failure.facts().retryAfter()), PROGRESS)));
        return progress();
      } finally {
        histories.waiting.remove(this);
      }
    });
  }

  private List<ChangeEvent> await(Deadline due) throws InterruptedException {
    do {
      news.drainPermits();
      requests.authorizer().enter(caller.who(), access);
      var named = requests.keyspaces().find(keyspace.name());
      if (named.isEmpty() || named.get().id() != keyspace.id()) {
        throw Errors.unknownKeyspace(keyspace.name());
      }
      List<ChangeEvent> changes = poll();
      if (!changes.isEmpty()) {
        histories.sent.increment(changes.size());
        return count(changes.stream().mapToLong(ChangeEvent::bytes).sum(), () -> changes);
      }
    } while (time.until(due) > 0 && news.tryAcquire(time.until(due), TimeUnit.NANOSECONDS));
    return List.of();
  }

  private <T> T count(long bytes, BlockingTask<T> work) throws InterruptedException {
    requests.authorizer().charge(caller.who(), 1, () -> bytes);
    return BlockingTask.await(
        requests.authorizer().audited(caller.who(), List.of(access), work::runHere));
  }

  /// Returns the next changes of one shard. Shards take turns, so a busy one starves no other.
  private List<ChangeEvent> poll() throws InterruptedException {
    Sharding sharding = requests.strong().shards().sharding();
    List<Integer> shards = alignPosition(sharding);
    outages.keySet().retainAll(shards);
    outages.values().removeIf(outage -> time.until(outage.retryAt()) == 0);
    for (int i = 0; i < shards.size(); i++) {
      turn = (turn + 1) % shards.size();
      int shard = shards.get(turn);
      List<ChangeEvent> changes =
          outages.containsKey(shard) ? List.of() : poll(source(sharding, shard));
      if (!changes.isEmpty()) {
        return changes;
      }
    }
    // The other shards have nothing more to send, so the client may as well try another node.
    if (!outages.isEmpty()) {
      throw outages.values().iterator().next().why();
    }
    return List.of();
  }

  private List<ChangeEvent> poll(ChangeHistory.Source source) throws InterruptedException {
    try {
      ChangeHistory.Page page = read(source, position.of(source.arc()));
      position.advance(source.arc(), page.version());
      if (page.more()) {
        wake();
      }
      return page.changes();
    } catch (Failure failure) {
      if (failure.isFinal()) {
        throw failure;
      }
      outages.put(source.shard(), new Outage(failure, time.after(AFTER_FAILURE)));
      return List.of();
    }
  }

  private ChangeHistory.Page read(ChangeHistory.Source source, long after)
      throws InterruptedException {
    memory.shrinksTo(0);
    ChangeCache cache = histories.feed(source, range, OptionalLong.empty());
    if (cache.after(range, after) instanceof List<ChangeHistory.Page> cached) {
      return memory.answer(0, () -> selected(cached, after));
    }
    ChangeHistory.Query query =
        source.covering(List.of(range)).after(OptionalLong.of(after), false);
    BlockingTask<ChangeHistory.Page> read =
        () -> selected(List.of(histories.read(query, false)), after);
    BlockingTask<ChangeHistory.Page> withinMemory =
        () -> memory.answer(RequestLimits.PAGE_BYTES_MAX, read);
    // A watcher that is behind is charged, because the leader works even if no change matches.
    return cache.isBehind(range, after) ? count(0, withinMemory) : withinMemory.call();
  }

  /// Merges pages, keeps the watched changes after version `after`, and strips the keyspace prefix.
  private ChangeHistory.Page selected(List<ChangeHistory.Page> pages, long after) {
    if (pages.isEmpty()) {
      return new ChangeHistory.Page(after, List.of(), after, 0, false);
    }
    List<ChangeEvent> changes =
        pages.stream()
            .flatMap(page -> page.changes().stream())
            .filter(change -> change.version() > after && watches(change.key()))
            .map(change -> change.withKey(Keyspace.userKey(change.key())))
            .toList();
    ChangeHistory.Page last = pages.getLast();
    var page =
        new ChangeHistory.Page(after, changes, last.version(), last.completeAtMs(), last.more());
    memory.grows(ChangeCache.size(page));
    return page;
  }

  KeyRange range() {
    return range;
  }

  private boolean watches(Bytes key) {
    return key.compareTo(range.from()) >= 0 && key.compareTo(requireNonNull(range.to())) < 0;
  }

  void wake() {
    news.release();
  }
}
