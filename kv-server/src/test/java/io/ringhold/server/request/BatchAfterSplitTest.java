package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.Identity;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.routing.KeysOnly;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.Route;
import io.ringhold.server.routing.Routes;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.transaction.SnapshotPins;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client that knows one shard sends a batch to its leader, and forbids forwarding. The shard is
/// split: this node leads the lower half, and another one the upper.
class BatchAfterSplitTest {
  private static final Keyspace KEYSPACE = new Keyspace("default", 1, 100, 100, false);
  private static final Sharding HALVES = Sharding.equal(2);
  private static final Receipt LOWER = new Receipt(0, 1, 9);
  private static final Receipt UPPER = new Receipt(1, 1, 9);

  @TempDir Path root;

  @Test
  void theHalfThatAnotherNodeLeadsIsPassedOn() throws Exception {
    assertThat(batch(written(LOWER, 10), written(UPPER, 20)).versions())
        .containsExactly(10L, 20L, 11L, 21L);
  }

  /// A client takes a failed condition as proof that none of its attempts was applied.
  @Test
  void aFailedConditionIsNoAnswerWhileTheOtherHalfMayHaveBeenAppliedBefore() {
    var busy = new Outcome.Refused(Refusal.of(Refusal.Reason.OVERLOADED, "busy"));
    assertThatThrownBy(() -> batch(new Outcome.ConditionFailed(LOWER, 0, 7), busy))
        .hasMessageNotContaining("condition");
  }

  @Test
  void aFailedConditionIsNamedByItsPlaceInTheBatch() {
    var lower = new Outcome.ConditionFailed(LOWER, 1, 7);
    assertThatThrownBy(() -> batch(lower, new Outcome.ConditionFailed(UPPER, 0, 7)))
        .hasMessageContaining("the condition of operation 2 does not hold");
  }

  @Test
  void aConditionThatFailedBeforeTheSplitKeepsItsPlace() {
    for (int operation = 0; operation < 4; operation++) {
      var remembered = new Outcome.ConditionFailed(LOWER, operation, 7);
      assertThatThrownBy(() -> batch(remembered, remembered))
          .hasMessageContaining("the condition of operation %d does not hold", operation);
    }
  }

  @Test
  void aBatchOfWhichAHalfIsAppliedIsIndeterminate() {
    assertThatThrownBy(() -> batch(new Outcome.ConditionFailed(LOWER, 0, 7), written(UPPER, 20)))
        .hasMessageStartingWith("1 of the batch's 2 parts")
        .isInstanceOfSatisfying(
            Failure.class,
            why -> {
              assertThat(why.isIndeterminate()).isTrue();
              assertThat(why.facts().metadata()).containsEntry("part_reason", "CONDITION_FAILED");
            });
  }

  private static Outcome written(Receipt receipt, long version) {
    return new Outcome.Written(receipt, version, List.of(false, false));
  }

  /// Four puts, by turns in the lower and the upper half.
  private StrongWrite.Done batch(Outcome lower, Outcome upper)
      throws IOException, InterruptedException {
    List<Operation> puts = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      puts.add(new Operation.Put(keyIn(i % 2, i + "-"), Bytes.EMPTY, new Condition.None()));
    }
    var halves = new Halves(lower, upper);
    var shards = new ShardDispatcher("a", halves, halves, new DiskGuard(root, 0, 0), halves);
    var strong =
        new StrongBackend(
            shards,
            new LeaderDispatcher(shards, halves),
            new SnapshotPins("a", _ -> null, halves, 0));
    return new PerShardWriter(
            shards, (part, caller) -> Result.await(strong.write(caller, KEYSPACE, part)))
        .write(
            new Command.Write(null, puts),
            new Caller(Identity.NODE, true, new LongDeadlineContext()));
  }

  private static Bytes keyIn(int shard, String prefix) {
    return KEYSPACE.storageKey(
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> Bytes.utf8(prefix + i))
            .filter(key -> HALVES.shardOf(key.array()) == shard)
            .findFirst()
            .orElseThrow());
  }

  /// Each half always gives the same answer, at once.
  private record Halves(Outcome lower, Outcome upper)
      implements Routes, KeysOnly.Replica, KeysOnly.Nodes, Time {
    @Override
    public Sharding sharding() {
      return HALVES;
    }

    @Override
    public Route forWrite(int shard, boolean forwarded) {
      if (shard == 0) {
        return new Route.Local(this);
      }
      return forwarded
          ? new Route.Refused(new Refusal(Refusal.Reason.NOT_LEADER, "b leads", "b"))
          : new Route.Remote("b");
    }

    @Override
    public Outcome write(Command command, Deadline deadline) {
      return lower;
    }

    @Override
    public CompletableFuture<Outcome> write(
        String node, Keyspace keyspace, Command.Write write, Deadline deadline) {
      return CompletableFuture.completedFuture(upper);
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public void pass(Duration time) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Route forRead(int shard, boolean forwarded) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void leaderIs(int shard, String node) {}

    @Override
    public void couldNotAnswer(int shard, String node) {}

    @Override
    public QueryResult answer(Query query, ReadLevel level, ReadBatch batch) {
      throw new UnsupportedOperationException();
    }
  }
}
