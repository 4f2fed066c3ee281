package io.ringhold.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.ring.Sharding;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.routing.KeysOnly;
import io.ringhold.server.routing.PinDispatcher;
import io.ringhold.server.routing.PinStep;
import io.ringhold.server.routing.Route;
import io.ringhold.server.routing.Routes;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two shards, each a number. Between the first pin and the second, a client counts both up.
class ClusterSnapshotsTest {
  private static final long STAGED_HASH = 7;

  @TempDir private Path root;

  @Test
  void aSnapshotThatWritesHaveOvertakenIsTakenAgain() throws Exception {
    assertThat(pinned(true)).containsExactly(1L, 1L);
  }

  @Test
  void withoutItsConfirmationASnapshotIsCaughtTorn() throws Exception {
    assertThat(pinned(false)).containsExactlyInAnyOrder(0L, 1L);
  }

  @Test
  void aSnapshotOfOneHashPinsOneShard() throws Exception {
    var shards = new TwoShards(true);
    SnapshotToken cut = take(shards, OptionalLong.of(-1));

    assertThat(shards.pins.get(cut.pin())).containsOnlyKeys(1);
    assertThat(SnapshotToken.of(cut.text())).isEqualTo(cut);
    assertThat(cut.covers(StorageKeys.DATA)).isFalse();
  }

  @Test
  void aSnapshotOfKeysWithAStagedWritePinsAllShards() throws Exception {
    var shards = new TwoShards(true);
    SnapshotToken cut = take(shards, OptionalLong.of(STAGED_HASH));

    assertThat(shards.pins.get(cut.pin())).containsOnlyKeys(0, 1);
  }

  @Test
  void aPinWhoseAnswerWasLostIsDropped() throws Exception {
    var shards = new TwoShards(true);
    shards.losesAnswer = true;
    SnapshotToken cut = take(shards, OptionalLong.of(-1));

    assertThat(shards.dropped).succeedsWithin(Duration.ofSeconds(20));
    assertThat(shards.pins).hasSize(2).containsOnlyKeys(cut.pin(), shards.dropped.get());
  }

  private List<Long> pinned(boolean confirms) throws Exception {
    var shards = new TwoShards(confirms);
    SnapshotToken cut = take(shards, OptionalLong.empty());
    return List.copyOf(shards.pins.getOrDefault(cut.pin(), Map.of()).values());
  }

  private SnapshotToken take(TwoShards shards, OptionalLong hash) throws Exception {
    var time = new OnlyPauses();
    var calls = new ShardDispatcher("a", shards, shards, new DiskGuard(root, 0, 0), time);
    var trip = new DispatchContext(time.after(Duration.ofMinutes(1)), false);
    return new ClusterSnapshots(new PinDispatcher(calls, shards)).take(2, hash, true, trip);
  }

  /// Only the pauses between attempts take time, so a slow machine gets its second attempt too.
  private static final class OnlyPauses implements Time {
    private final AtomicLong now = new AtomicLong(System.nanoTime());

    @Override
    public long nanos() {
      return now.get();
    }

    @Override
    public void pass(Duration pause) {
      now.addAndGet(pause.toNanos());
    }
  }

  private static final class TwoShards implements Routes, KeysOnly.Nodes, PinDispatcher.Here {
    final Map<String, Map<Integer, Long>> pins = new ConcurrentHashMap<>();
    final CompletableFuture<String> dropped = new CompletableFuture<>();
    boolean losesAnswer;
    private final boolean confirms;
    private long number;

    TwoShards(boolean confirms) {
      this.confirms = confirms;
    }

    @Override
    public synchronized List<Long> step(String pin, int shard, PinStep step, Deadline deadline) {
      Map<Integer, Long> pinned = pins.computeIfAbsent(pin, _ -> new TreeMap<>());
      if (step.equals(new PinStep.TakeHash(STAGED_HASH))) {
        throw Errors.refused(Refusal.locked(shard));
      }
      if (step instanceof PinStep.Take || step instanceof PinStep.TakeHash) {
        pinned.put(shard, number);
        number = 1;
        if (losesAnswer) {
          losesAnswer = false;
          throw Errors.indeterminate("no answer");
        }
      }
      if (step instanceof PinStep.Drop && pinned.containsKey(shard)) {
        dropped.complete(pin);
      }
      if (confirms
          && step instanceof PinStep.Confirm
          && pinned.getOrDefault(shard, -1L) != number) {
        throw Errors.overloaded("written meanwhile");
      }
      return List.of();
    }

    @Override
    public List<Long> pin(String node, String pin, int shard, PinStep step, Deadline deadline) {
      return step(pin, shard, step, deadline);
    }

    @Override
    public Sharding sharding() {
      return Sharding.equal(2);
    }

    @Override
    public Route forWrite(int shard, boolean forwarded) {
      return new Route.Remote("b");
    }

    @Override
    public Route forRead(int shard, boolean forwarded) {
      return forWrite(shard, forwarded);
    }

    @Override
    public void leaderIs(int shard, String node) {}

    @Override
    public void couldNotAnswer(int shard, String node) {}

    @Override
    public QueryResult.Page page(String pin, int shard, Query.Scan query) {
      throw new UnsupportedOperationException();
    }
  }
}
