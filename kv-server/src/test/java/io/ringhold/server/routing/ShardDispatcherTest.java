package io.ringhold.server.routing;

import static io.ringhold.server.failure.BlockingTask.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.netty.NettyChannelBuilder;
import io.ringhold.api.peer.v1.AskShardsRequest;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.storage.Direction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Node `a`, a shard that it may serve or not, and a clock that moves only while it waits.
class ShardDispatcherTest {
  private static final Keyspace KEYSPACE = new Keyspace("default", 1, 100, 100, false);
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Sharding SHARDING = Sharding.equal(8);
  private static final int SHARD = SHARDING.shardOf(KEY.array());
  private static final Receipt RECEIPT = new Receipt(SHARD, 1, 1);
  private static final Outcome WRITTEN = new Outcome.Written(RECEIPT, 5, List.of(false));
  private static final QueryResult FOUND = new QueryResult.Value(RECEIPT, null);
  private static final Duration LONG = Duration.ofSeconds(60);

  @TempDir Path root;

  private final FakeNodes others = new FakeNodes();
  private final FakeRoutes routes = new FakeRoutes();
  private final FakeReplica here = new FakeReplica();
  private final FakeTime time = new FakeTime();
  private ShardDispatcher calls;

  @BeforeEach
  void aDiskWithRoom() throws IOException {
    calls = calls(0);
  }

  private ShardDispatcher calls(long freeBytesMin) throws IOException {
    return new ShardDispatcher("a", routes, others, new DiskGuard(root, freeBytesMin, 0), time);
  }

  /// As the router: a request that must end here is for this node's replica or for nobody.
  private static final class FakeRoutes implements Routes {
    Route next = new Route.Refused(refusal(Refusal.Reason.SHARD_MOVED));
    @Nullable Route toLeader;
    boolean stopsLoops = true;
    final List<String> unable = new ArrayList<>();

    private Route route(boolean forwarded) {
      return forwarded && stopsLoops && next instanceof Route.Remote
          ? new Route.Refused(refusal(Refusal.Reason.SHARD_MOVED))
          : next;
    }

    @Override
    public Sharding sharding() {
      return SHARDING;
    }

    @Override
    public Route forWrite(int shard, boolean forwarded) {
      return toLeader == null ? route(forwarded) : toLeader;
    }

    @Override
    public Route forRead(int shard, boolean forwarded) {
      return route(forwarded);
    }

    @Override
    public void leaderIs(int shard, String node) {
      assertThat(shard).isEqualTo(SHARD);
      next = new Route.Remote(node);
    }

    @Override
    public void couldNotAnswer(int shard, String node) {
      assertThat(shard).isEqualTo(SHARD);
      unable.add(node);
    }
  }

  /// Answers what `outcome` says now.
  private static final class FakeReplica implements KeysOnly.Replica {
    Supplier<Outcome> outcome = () -> WRITTEN;
    QueryResult answer = FOUND;
    int asked;
    @Nullable ReadLevel level;
    boolean areFollowersFull;
    final List<ReadBatch> batches = new ArrayList<>();

    @Override
    public @Nullable Refusal noRoomOnFollowers(DiskUse use) {
      return areFollowersFull && use == DiskUse.GROWS ? refusal(Refusal.Reason.DISK_FULL) : null;
    }

    @Override
    public Outcome write(Command command, Deadline deadline) {
      asked++;
      return outcome.get();
    }

    @Override
    public QueryResult answer(Query query, ReadLevel asFresh, ReadBatch batch) {
      asked++;
      level = asFresh;
      batches.add(batch);
      return answer;
    }
  }

  private static final class FakeTime implements Time {
    long nanos = -5;

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public void pass(Duration time) {
      nanos += time.toNanos();
    }

    Duration passed() {
      return Duration.ofNanos(nanos + 5);
    }
  }

  private static Refusal refusal(Refusal.Reason reason) {
    return Refusal.of(reason, "why");
  }

  private static Outcome refused(Refusal.Reason reason) {
    return new Outcome.Refused(refusal(reason));
  }

  private DispatchContext client(Duration time) {
    return new DispatchContext(new Deadline(this.time.nanos + time.toNanos()), false);
  }

  private static Command.Write command(@Nullable RequestIdentity identity) {
    return new Command.Write(
        identity, List.of(new Operation.Delete(KEYSPACE.storageKey(KEY), new Condition.None())));
  }

  private Outcome write(DispatchContext caller) throws InterruptedException {
    return await(calls.write(KEYSPACE, command(null), caller));
  }

  private QueryResult get(DispatchContext caller) throws InterruptedException {
    return await(calls.get(KEYSPACE, KEY, new ReadLevel.Linearizable(), caller));
  }

  private QueryResult scan(ReadLevel level) throws InterruptedException {
    Query.Scan page = new Query.Scan(KeyRange.all(), Direction.FORWARD, 10, 10, Arc.ALL);
    return calls.scan(SHARD, page, level, client(LONG));
  }

  @Test
  void aWriteTakesAThreadOnlyForAFullDiskOrARetry() throws IOException {
    List<Thread> threads = new ArrayList<>();
    routes.next = new Route.Local(here);
    here.outcome =
        () -> {
          threads.add(Thread.currentThread());
          return here.asked == 2 ? refused(Refusal.Reason.NOT_LEADER) : WRITTEN;
        };

    assertThat(calls.write(KEYSPACE, command(null), client(LONG))).isCompletedWithValue(WRITTEN);
    assertThat(calls.write(KEYSPACE, command(null), client(LONG)).join()).isEqualTo(WRITTEN);
    assertThat(calls(Long.MAX_VALUE / 2).write(KEYSPACE, command(null), client(LONG)).join())
        .isEqualTo(WRITTEN);

    assertThat(threads)
        .map(Thread.currentThread()::equals)
        .containsExactly(true, true, false, false);
  }

  @Test
  void aForwardedWriteIsTriedAgainOnlyIfNothingWasWrittenAndThereIsTime() throws Exception {
    routes.next = new Route.Remote("b");
    others.says(WRITTEN);
    assertThat(write(client(LONG))).isEqualTo(WRITTEN);
    others.isSilent(false);
    assertThat(write(client(LONG))).isInstanceOf(Outcome.Indeterminate.class);
    others.says(refused(Refusal.Reason.LOCKED));
    assertThat(write(client(LONG))).isEqualTo(refused(Refusal.Reason.LOCKED));
    others.isSilent(true).says(WRITTEN).isSilent(true);
    assertThat(write(client(LONG))).isEqualTo(WRITTEN);
    assertThat(write(client(Duration.ofMillis(1)))).isInstanceOf(Outcome.Refused.class);
    assertThat(others.names).hasSize(6);
  }

  /// Its batch would give it the same refusal for ever.
  @Test
  void aReadThatIsTriedAgainLeavesItsBatch() throws Exception {
    routes.next = new Route.Local(here);
    here.answer = new QueryResult.Refused(refusal(Refusal.Reason.NO_LEADER));
    DispatchContext caller = client(Duration.ofMillis(200));

    assertThat(get(caller)).isEqualTo(here.answer);
    assertThat(here.batches).startsWith(caller.readBatch()).hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  void aTaskThatAsksNoOtherNodeDoesNotHoldUpItsBatch() throws Exception {
    assertThat(releasesBatch(() -> FOUND)).as("a task that has no route yet").isFalse();
    assertThat(releasesBatch(() -> scan(new ReadLevel.Stale()))).as("refused").isTrue();
    routes.next = new Route.Local(here);
    assertThat(releasesBatch(() -> scan(new ReadLevel.Stale()))).isTrue();
    assertThat(releasesBatch(() -> calls.onLeader(SHARD, false, _ -> FOUND, (_, _) -> FOUND)))
        .isTrue();
  }

  /// Returns whether another request of the batch went on before the task with this work ended.
  private static boolean releasesBatch(BlockingTask<QueryResult> work) throws InterruptedException {
    var unused =
        NettyChannelBuilder.forAddress("127.0.0.1", 0).usePlaintext().build().shutdownNow();
    var waiting =
        new AskShardsCall.Part(
            "b",
            PeerGrpc.newBlockingStub(unused),
            AskShardsRequest.One.getDefaultInstance(),
            new CompletableFuture<>());
    var batch = new NodeBatch("b");
    NodeBatch.Member task = batch.join();
    assertThat(batch.join().<Boolean>run(() -> NodeBatch.offer(waiting))).isTrue();
    return task.run(() -> {
      var _ = work.call();
      return waiting.response().isDone();
    });
  }

  @Test
  void whatIsServedHereIsAnsweredHere() throws Exception {
    routes.next = new Route.Local(here);
    assertThat(write(client(LONG))).isEqualTo(WRITTEN);
    assertThat(get(client(LONG))).isEqualTo(FOUND);
    assertThat(scan(new ReadLevel.Stale())).isEqualTo(FOUND);
    assertThat(here.asked).isEqualTo(3);
    assertThat(time.passed()).isZero();
  }

  @Test
  void theLeaderThatAnotherNodeNamesIsAskedNext() throws Exception {
    routes.next = new Route.Remote("b");
    others.says(new Outcome.Refused(new Refusal(Refusal.Reason.NOT_LEADER, "c leads", "c")));
    others.says(WRITTEN).says(FOUND).says(FOUND);
    assertThat(write(client(LONG))).isEqualTo(WRITTEN);
    assertThat(get(client(LONG))).isEqualTo(FOUND);
    assertThat(scan(new ReadLevel.Stale())).isEqualTo(FOUND);
    assertThat(others.names).containsExactly("b", "c", "c", "c");
  }

  @Test
  void aReadThatAFollowerCannotAnswerGoesOnToTheLeaderAtOnce() throws Exception {
    routes.next = new Route.Local(here);
    routes.toLeader = new Route.Remote("b");
    for (var reason : List.of(Refusal.Reason.NOT_LEADER, Refusal.Reason.SHARD_UNAVAILABLE)) {
      here.answer = new QueryResult.Refused(refusal(reason));
      others.says(FOUND);
      assertThat(get(client(LONG))).isEqualTo(FOUND);
    }
    assertThat(others.names).containsExactly("b", "b");
    assertThat(time.passed()).isZero();
    assertThat(get(new DispatchContext(new Deadline(LONG.toNanos()), true))).isEqualTo(here.answer);
  }

  @Test
  void anElectionIsWaitedOut() throws Exception {
    routes.next = new Route.Local(here);
    here.outcome =
        () ->
            switch (here.asked) {
              case 1 -> refused(Refusal.Reason.NOT_LEADER);
              case 2, 3 -> refused(Refusal.Reason.SHARD_SPLIT);
              default -> WRITTEN;
            };
    assertThat(write(client(LONG))).isEqualTo(WRITTEN);
    assertThat(here.asked).isEqualTo(4);
    assertThat(time.passed()).isEqualTo(Duration.ofMillis(0 + 50 + 100));
  }

  @Test
  void anElectionThatDoesNotEndIsNotWaitedOut() throws Exception {
    routes.next = new Route.Local(here);
    here.outcome = () -> refused(Refusal.Reason.NO_LEADER);
    assertThat(write(client(LONG))).isEqualTo(refused(Refusal.Reason.NO_LEADER));
    assertThat(time.passed()).isEqualTo(Duration.ofSeconds(5));
    assertThat(here.asked).as("attempts, which cost what the election needs").isLessThan(20);
  }

  @Test
  void nothingIsTriedAgainForACallerThatHasGone() throws Exception {
    routes.next = new Route.Local(here);
    here.answer = new QueryResult.Refused(refusal(Refusal.Reason.NO_LEADER));
    var trip =
        new DispatchContext(
            new Deadline(LONG.toNanos()), false, () -> here.asked == 2, new ReadBatch(), null);
    assertThat(get(trip)).isEqualTo(here.answer);
    assertThat(here.asked).isEqualTo(2);
  }

  @Test
  void theCallerHearsBeforeItsTimeIsOver() throws Exception {
    routes.next = new Route.Local(here);
    here.outcome = () -> refused(Refusal.Reason.NO_LEADER);
    here.answer = new QueryResult.Refused(refusal(Refusal.Reason.NO_LEADER));
    assertThat(write(client(Duration.ofSeconds(1)))).isEqualTo(here.outcome.get());
    assertThat(time.passed()).isEqualTo(Duration.ofMillis(950));
    here.asked = 0;
    assertThat(write(client(Duration.ofMillis(50)))).isEqualTo(here.outcome.get());
    assertThat(get(client(Duration.ZERO))).isEqualTo(here.answer);
    assertThat(here.asked).isEqualTo(2);
  }

  @Test
  void noOtherRefusalIsTriedAgain() throws Exception {
    routes.next = new Route.Local(here);
    EnumSet<Refusal.Reason> others = EnumSet.allOf(Refusal.Reason.class);
    others.removeAll(
        EnumSet.of(
            Refusal.Reason.NOT_LEADER,
            Refusal.Reason.NO_LEADER,
            Refusal.Reason.SHARD_SPLIT,
            Refusal.Reason.CLOCKS_DIFFER));
    for (Refusal.Reason reason : others) {
      here.asked = 0;
      here.outcome = () -> refused(reason);
      here.answer = new QueryResult.Refused(refusal(reason));
      assertThat(write(client(LONG))).isEqualTo(refused(reason));
      assertThat(get(client(LONG))).isEqualTo(here.answer);
      assertThat(here.asked).isEqualTo(2);
    }
  }

  /// Whoever sent them has to divide them: an answer has room for the versions of one shard.
  @Test
  void keysThatASplitHasPartedAreGivenBackAtOnce() throws Exception {
    routes.next = new Route.Local(here);
    here.outcome = () -> refused(Refusal.Reason.SHARD_SPLIT);
    Operation one = new Operation.Delete(KEYSPACE.storageKey(KEY), new Condition.None());
    Operation other =
        new Operation.Delete(KEYSPACE.storageKey(Bytes.utf8("other")), new Condition.None());
    assertThat(SHARDING.shardOf(Bytes.utf8("other").array())).isNotEqualTo(SHARD);
    Command.Write write = new Command.Write(null, List.of(one, other));
    assertThat(calls.write(KEYSPACE, write, client(LONG)).join()).isEqualTo(here.outcome.get());
    assertThat(here.asked).isEqualTo(1);
  }

  /// With an identity it would be safe; but whoever has sent it knows better whether it still wants
  /// an answer.
  @Test
  void aWriteOfUnknownOutcomeIsNotTriedAgain() throws Exception {
    routes.next = new Route.Local(here);
    here.outcome = () -> new Outcome.Indeterminate("lost");
    RequestIdentity identity = new RequestIdentity(Bytes.wrap(new byte[16]), 1, 0, 0);
    assertThat(calls.write(KEYSPACE, command(null), client(LONG)).join())
        .isEqualTo(here.outcome.get());
    assertThat(calls.write(KEYSPACE, command(identity), client(LONG)).join())
        .isEqualTo(here.outcome.get());
    assertThat(here.asked).isEqualTo(2);

    routes.next = new Route.Remote("b");
    others.isSilent(false);
    assertThat(write(client(LONG)))
        .isEqualTo(
            new Outcome.Indeterminate(
                "node a passed the write on to node b, which leads shard %d, and heard no answer (UNAVAILABLE); it may be applied"
                    .formatted(SHARD)));
    assertThat(others.names).containsExactly("b");
    assertThat(routes.unable).containsExactly("b");
  }

  @Test
  void whatSurelyDidNotArriveIsTriedAgain() throws Exception {
    routes.next = new Route.Remote("b");
    others.isSilent(true).says(WRITTEN);
    assertThat(write(client(LONG))).isEqualTo(WRITTEN);
    others.isSilent(false).says(FOUND);
    assertThat(get(client(LONG))).isEqualTo(FOUND);
    assertThat(routes.unable).containsExactly("b", "b");
  }

  @Test
  void aForwardedRequestIsNeitherForwardedNorTriedAgain() throws Exception {
    DispatchContext node = new DispatchContext(new Deadline(LONG.toNanos()), true);
    routes.next = new Route.Remote("b");
    assertThat(write(node)).isEqualTo(refused(Refusal.Reason.SHARD_MOVED));
    assertThat(get(node)).isEqualTo(new QueryResult.Refused(refusal(Refusal.Reason.SHARD_MOVED)));
    routes.stopsLoops = false;
    assertThatIllegalStateException().isThrownBy(() -> write(node));
    assertThatIllegalStateException().isThrownBy(() -> get(node));
    assertThat(others.names).isEmpty();

    routes.next = new Route.Local(here);
    here.outcome = () -> refused(Refusal.Reason.NOT_LEADER);
    assertThat(write(node)).isEqualTo(refused(Refusal.Reason.NOT_LEADER));
    assertThat(here.asked).isEqualTo(1);
  }

  @Test
  void aFullDiskTakesNoPutsButDeletesAndReadsAndPassesPutsOn() throws Exception {
    var put =
        new Command.Write(
            null, List.of(new Operation.Put(KEYSPACE.storageKey(KEY), KEY, new Condition.None())));
    calls = calls(Long.MAX_VALUE / 2);
    routes.next = new Route.Local(here);
    assertThat(calls.write(KEYSPACE, put, client(LONG)).join())
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal().reason()).isEqualTo(Refusal.Reason.DISK_FULL));
    assertThat(here.asked).isZero();
    assertThat(get(client(LONG))).isEqualTo(FOUND);
    assertThat(write(client(LONG))).as("a delete").isEqualTo(WRITTEN);

    routes.next = new Route.Remote("b");
    others.says(WRITTEN);
    assertThat(calls.write(KEYSPACE, put, client(LONG)).join()).isEqualTo(WRITTEN);
  }

  @Test
  void aLeaderWithFullFollowersTakesNoPutsOrLeasesButDeletesAndReads() throws Exception {
    var put =
        new Command.Write(
            null, List.of(new Operation.Put(KEYSPACE.storageKey(KEY), KEY, new Condition.None())));
    routes.next = new Route.Local(here);
    here.areFollowersFull = true;

    assertThat(calls.write(KEYSPACE, put, client(LONG)).join())
        .isEqualTo(refused(Refusal.Reason.DISK_FULL));
    assertThatThrownBy(
            () -> new LeaderDispatcher(calls, time).acquire(KEYSPACE, put, 0, client(LONG)))
        .isInstanceOfSatisfying(
            Failure.class,
            failure -> assertThat(failure.isRefusal(Refusal.Reason.DISK_FULL)).isTrue());
    assertThat(here.asked).isZero();

    assertThat(get(client(LONG))).isEqualTo(FOUND);
    assertThat(write(client(LONG))).as("a delete").isEqualTo(WRITTEN);
  }

  @Test
  void aReceiptOfAnotherShardDemandsAFreshAnswer() throws Exception {
    ReadLevel ofThis = new ReadLevel.Session(new Receipt(SHARD, 2, 9));
    ReadLevel ofAnother = new ReadLevel.Session(new Receipt(SHARD - 1, 2, 9));
    routes.next = new Route.Local(here);
    assertThat(scan(ofThis)).isEqualTo(FOUND);
    assertThat(here.level).isEqualTo(ofThis);
    assertThat(scan(ofAnother)).isEqualTo(FOUND);
    assertThat(here.level).isEqualTo(new ReadLevel.Linearizable());

    routes.next = new Route.Remote("b");
    others.says(FOUND).says(FOUND);
    assertThat(scan(ofThis)).isEqualTo(FOUND);
    assertThat(scan(ofAnother)).isEqualTo(FOUND);
    assertThat(others.levels).containsExactly(ofThis, new ReadLevel.Linearizable());
  }
}
