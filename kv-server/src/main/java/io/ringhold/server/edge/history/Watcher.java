package io.ringhold.server.edge.history;

import static java.util.Objects.requireNonNull;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.v1.Change;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.WatchRequest;
import io.ringhold.api.v1.WatchResponse;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.ring.KeyHash;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.OverQuota;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.AnswerStream;
import io.ringhold.server.edge.calls.CallMemory;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.ErrorReader;
import io.ringhold.server.wire.Errors;
import io.ringhold.server.wire.Limits;
import io.ringhold.server.wire.Requests;
import io.ringhold.server.wire.Responses;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// One client's watch. It holds only a position and no queue, so a slow client costs no memory.
public final class Watcher {
  private static final Duration PROGRESS = Duration.ofMillis(750);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(3);

  /// After this time the client has to log in again.
  private static final Duration LIFETIME = Duration.ofMinutes(5);

  private static final Comparator<ByteString> KEY_ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final ServingNode node;
  private final Histories histories;
  private final Keyspace keyspace;
  private final KeyRange range;
  private final ByteString from;
  private final ByteString to;
  private final boolean oldValues;
  private final boolean beginsAfterVersion;
  private final Position position;
  private final CallMemory memory = CallMemory.current();
  private final Semaphore news = new Semaphore(0);
  private final Deadline end = Deadline.in(LIFETIME);
  private final Map<Integer, Failure> failures = new HashMap<>();

  /// Random, so that streams which break early do not always serve the same shards.
  private int lastShard = ThreadLocalRandom.current().nextInt(Short.MAX_VALUE);

  private record Failure(StatusRuntimeException error, Deadline retryAt) {}

  public Watcher(ServingNode node, Histories histories, Keyspace keyspace, WatchRequest request)
      throws InterruptedException {
    this.node = node;
    this.histories = histories;
    this.keyspace = keyspace;
    range = Requests.range(keyspace, request.getStart(), request.getEnd());
    from = Responses.wrap(range.from());
    to = Responses.wrap(requireNonNull(range.to()));
    oldValues = request.getOldValues();
    node.calls().admitWatch(range, Calls.caller());
    node.calls().chargeWatch(range, Calls.caller(), 0);
    memory.admitWatch();
    position = new Position(node.view().state().clusterId() + "/" + keyspace.id());
    beginsAfterVersion = request.hasAfterVersion() && request.getPosition().isEmpty();
    if (beginsAfterVersion) {
      startAfter(request.getAfterVersion(), request.getStart(), request.getEnd());
    } else if (request.getPosition().isEmpty()) {
      startNow();
    } else {
      position.decode(request.getPosition());
    }
  }

  private void startAfter(long version, ByteString start, ByteString end)
      throws InterruptedException {
    boolean isOneKey = end.equals(start.concat(ByteString.copyFrom(new byte[1])));
    if (!isOneKey && !KeyHash.shareTag(start.toByteArray(), end.toByteArray())) {
      throw Errors.invalid(
          "INVALID_POSITION",
          "each shard has its own versions, so a watch can begin after a version only for one key, or for a prefix with a whole {tag}. Watch from now, and then read the keys");
    }
    Sharding sharding = startNow();
    Bytes key = Bytes.wrap(start.toByteArray());
    // Then the watch needs no history, which may be gone or may never have been recorded.
    if (isOneKey && hasVersion(key, version)) {
      return;
    }
    ShardArc arc = source(sharding, sharding.shardOf(key.array())).arc();
    if (Long.compareUnsigned(version, position.of(arc)) > 0) {
      throw Errors.invalid(
          "INVALID_POSITION",
          "shard %d, which has these keys, has not reached version %s. Use the version of one of these keys"
              .formatted(arc.getShard(), Long.toUnsignedString(version)));
    }
    position.advance(arc, version);
  }

  private boolean hasVersion(Bytes key, long version) throws InterruptedException {
    GetResponse now =
        Responses.get(
            Responses.wrap(key),
            node.calls().get(keyspace, key, new ReadLevel.Linearizable(), Calls.caller()));
    return now.hasEntry() && now.getEntry().getVersion() == version;
  }

  private Sharding startNow() throws InterruptedException {
    Sharding sharding = node.calls().sharding();
    for (int shard = 0; shard < sharding.shards(); shard++) {
      Feed.Source source = source(sharding, shard);
      position.advance(source.arc(), histories.read(source.request().build(), false).getVersion());
    }
    return sharding;
  }

  private Feed.Source source(Sharding sharding, int shard) {
    Arc arc = sharding.arcOf(shard);
    return new Feed.Source(
        ShardArc.newBuilder().setShard(shard).setStart(arc.start()).setEnd(arc.end()).build(),
        oldValues);
  }

  public void sendTo(AnswerStream<WatchResponse> responses) throws InterruptedException {
    responses.sendNow(progress().toBuilder().setBeganAfterVersion(beginsAfterVersion).build());
    while (hasNext()) {
      if (!responses.isTakenWithin(node.raft().timing().stall())) {
        histories.stalled.increment();
        return;
      }
      responses.sendNow(next());
    }
  }

  public WatchResponse progress() {
    return WatchResponse.newBuilder().setPosition(position.encode()).build();
  }

  public boolean hasNext() {
    return !end.isOver();
  }

  /// Waits for changes. If none come soon, the response has only the position.
  public WatchResponse next() throws InterruptedException {
    Deadline due = Deadline.in(PROGRESS);
    histories.waiting.add(this);
    try {
      List<Change> changes;
      do {
        news.drainPermits();
        requireAllowed();
        changes = poll();
      } while (changes.isEmpty()
          && !due.isOver()
          && news.tryAcquire(due.remainingNanos(), TimeUnit.NANOSECONDS));
      WatchResponse response = progress().toBuilder().addAllChanges(changes).build();
      if (!changes.isEmpty()) {
        node.calls().chargeWatch(range, Calls.caller(), response.getSerializedSize());
        histories.sent.increment(changes.size());
      }
      return response;
    } catch (OverQuota e) {
      Thread.sleep(Collections.min(List.of(e.retryAfter(), PROGRESS)));
      return progress();
    } finally {
      histories.waiting.remove(this);
    }
  }

  private void requireAllowed() {
    node.calls().admitWatch(range, Calls.caller());
    if (node.view()
        .state()
        .keyspace(keyspace.name())
        .filter(now -> now.id() == keyspace.id())
        .isEmpty()) {
      throw Errors.unknownKeyspace(keyspace.name());
    }
  }

  /// The shards take turns, so a busy one does not starve the others.
  private List<Change> poll() throws InterruptedException {
    Sharding sharding = node.calls().sharding();
    position.divide(sharding);
    failures.values().removeIf(failure -> failure.retryAt().isOver());
    for (int i = 0; i < sharding.shards(); i++) {
      lastShard = (lastShard + 1) % sharding.shards();
      List<Change> changes =
          failures.containsKey(lastShard) ? List.of() : poll(source(sharding, lastShard));
      if (!changes.isEmpty()) {
        return changes;
      }
    }
    // The other shards have nothing more to send, so the client may as well try another node.
    if (!failures.isEmpty()) {
      throw failures.values().iterator().next().error();
    }
    return List.of();
  }

  private List<Change> poll(Feed.Source source) throws InterruptedException {
    try {
      HistoryPage page = read(source, position.of(source.arc()));
      position.advance(source.arc(), page.getVersion());
      if (page.getMore()) {
        wake();
      }
      return page.getChangesList();
    } catch (StatusRuntimeException e) {
      if (ErrorReader.isFinal(e)) {
        throw e;
      }
      failures.put(source.arc().getShard(), new Failure(e, Deadline.in(AFTER_FAILURE)));
      return List.of();
    }
  }

  private HistoryPage read(Feed.Source source, long after) throws InterruptedException {
    memory.shrinksTo(0);
    if (histories.feed(source).after(after) instanceof List<HistoryPage> cached) {
      return memory.answer(0, () -> memory.grows(selected(cached, after)));
    }
    node.calls()
        .chargeWatch(range, Calls.caller(), 0); // the leader works even if no change matches
    var request = source.request().setAfterVersion(after).build();
    return memory.answer(
        Limits.PAGE_BYTES_MAX,
        () -> memory.grows(selected(List.of(histories.read(request, false)), after)));
  }

  /// The changes that this watcher wants, with the user's keys.
  private HistoryPage selected(List<HistoryPage> pages, long after) {
    var selected = HistoryPage.newBuilder().setVersion(after);
    for (HistoryPage page : pages) {
      selected.setVersion(page.getVersion()).setMore(page.getMore());
      for (Change change : page.getChangesList()) {
        if (change.getVersion() > after && watches(change.getKey())) {
          selected.addChanges(change.toBuilder().setKey(change.getKey().substring(Integer.BYTES)));
        }
      }
    }
    return selected.build();
  }

  private boolean watches(ByteString key) {
    return KEY_ORDER.compare(key, from) >= 0 && KEY_ORDER.compare(key, to) < 0;
  }

  boolean watchesAny(NavigableSet<ByteString> keys) {
    return keys.ceiling(from) instanceof ByteString first && watches(first);
  }

  void wake() {
    news.release();
  }
}
