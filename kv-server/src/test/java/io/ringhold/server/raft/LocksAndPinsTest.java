package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.edge.load.WithCallMemory;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.raft.replica.PinnedShard;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.routing.GrpcForwarding;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.routing.PinStep;
import io.ringhold.server.routing.Route;
import io.ringhold.server.routing.Routes;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.routing.UnreachableNodes;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.transaction.SnapshotPins;
import io.ringhold.server.transaction.TxnCoordinators;
import io.ringhold.storage.Direction;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.IntentResolution;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnAnswer.Committed;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnLogCommand.Abort;
import io.ringhold.txn.TxnLogCommand.Decide;
import io.ringhold.txn.TxnLogCommand.Prepare;
import io.ringhold.txn.TxnLogCommand.Resolve;
import io.ringhold.txn.TxnReply;
import io.ringhold.txn.TxnWrite.Put;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Intents and snapshots on three real replicas. The test is the coordinator, and the other shards.
@SideBySide
class LocksAndPinsTest {
  private static final ReadLevel LINEARIZABLE = new ReadLevel.Linearizable();
  private static final Bytes KEY = StorageKeys.prefix(1).concat(Bytes.utf8("k"));
  private static final Query.Scan ALL =
      new Query.Scan(StorageKeys.DATA, Direction.FORWARD, 10, 1_000, Arc.ALL);

  @TempDir private Path root;

  private static Deadline soon() {
    return Deadline.in(TestCluster.TIMEOUT);
  }

  private static Attempt prepare(Replica leader, String value) throws InterruptedException {
    var id = new TxnId(System.currentTimeMillis(), Bytes.utf8(value), 1);
    var attempt = new Attempt(id, KEY, value.hashCode(), 0);
    var part = new Txn(List.of(), List.of(), List.of(new Put(KEY, Bytes.utf8(value), 0)));
    assertThat(step(leader, new Prepare(attempt, part))).isInstanceOf(TxnReply.Voted.class);
    return attempt;
  }

  private static void commit(Replica leader, Attempt attempt) throws InterruptedException {
    step(
        leader,
        new Resolve(attempt, List.of(KEY), new IntentResolution.Committed(leader.writtenAtMs())));
  }

  private static TxnReply step(Replica leader, TxnLogCommand step) throws InterruptedException {
    return Errors.replied(leader.write(new Command.Transact(step), soon())).reply();
  }

  private static Command.Write put(String value) {
    return new Command.Write(
        null, List.of(new Operation.Put(KEY, Bytes.utf8(value), new Condition.None())));
  }

  @Test
  void readsAndWritesWaitForAnIntentOnEveryReplica() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none());
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      String name = cluster.awaitLeader();
      Replica leader = cluster.replica(name);
      Attempt attempt = prepare(leader, "staged");
      var get = new Query.Get(KEY);
      for (String other : TestCluster.NAMES) {
        QueryResult answer =
            cluster.replica(other).read(get, LINEARIZABLE, Deadline.in(Duration.ofMillis(300)));
        assertThat(answer).as("on %s", other).isInstanceOf(QueryResult.Refused.class);
      }
      var batch = new ReadBatch();
      List<CompletableFuture<QueryResult>> reads = new ArrayList<>();
      BatchingScope.of(() -> {
        for (ReadLevel level : List.of(LINEARIZABLE, new ReadLevel.Leader())) {
          reads.add(leader.read(get, level, batch, soon(), () -> false));
          reads.add(
              leader.read(new Query.Get(Bytes.utf8("free")), level, batch, soon(), () -> false));
        }
      });
      assertThat(List.of(reads.get(1).get(), reads.get(3).get()))
          .as("the other reads of the batch do not wait for the lock")
          .allMatch(QueryResult.Value.class::isInstance);
      assertThat(List.of(reads.get(0), reads.get(2))).noneMatch(CompletableFuture::isDone);
      commit(leader, attempt);
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(() ->
              assertThat(
                      TestCluster.NAMES.stream()
                          .map(one ->
                              cluster
                                  .replica(one)
                                  .read(
                                      get,
                                      new ReadLevel.Leader(),
                                      new ReadBatch(),
                                      soon(),
                                      () -> false)
                                  .join())
                          .filter(QueryResult.Value.class::isInstance))
                  .as("only the leader answers")
                  .map(TestCluster::text)
                  .containsExactly("staged"));
      assertThat(List.of(reads.get(0).get(), reads.get(2).get()))
          .map(TestCluster::text)
          .containsOnly("staged");

      attempt = prepare(leader, "second");
      assertThat(leader.read(get, LINEARIZABLE, new ReadBatch(), soon(), () -> true).get())
          .as("the read of a client that has gone")
          .isEqualTo(new QueryResult.Refused(Refusal.ABANDONED));
      long entries = leader.appliedIndex();
      assertThat(leader.propose(put("gone"), soon(), () -> true).get())
          .isInstanceOf(Outcome.Refused.class);
      assertThat(leader.appliedIndex()).as("its write has not queued").isLessThan(entries + 4);
      var write = threads.submit(() -> leader.write(put("plain"), soon()));
      await().atMost(TestCluster.TIMEOUT).until(() -> leader.stats().locks().conflicts() == 2);
      assertThat(leader.stats().locks().intents()).isOne();
      commit(leader, attempt);
      assertThat(write.get()).isInstanceOf(Outcome.Written.class);
      assertThat(TestCluster.text(leader.read(get, LINEARIZABLE, soon()))).isEqualTo("plain");
      assertThat(leader.isAtRest()).isTrue();
    }
  }

  @Test
  void theLeaderFreesTheKeysOfADeadCoordinator() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String name = cluster.awaitLeader();
      Replica leader = cluster.replica(name);
      cluster.raft(name).use(Feature.TRANSACTIONS.level());
      Attempt attempt = prepare(leader, "abandoned");
      TxnCoordinators coordinators = coordinatorsBeside(leader, root);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            coordinators.sweep(List.of(leader));
            return leader.isAtRest();
          });

      var late = new Decide(attempt, new Committed(1, Map.of()), List.of(KEY));
      assertThat(step(leader, late)).isEqualTo(new TxnReply.Aborted());
      assertThat(TestCluster.text(leader.read(new Query.Get(KEY), LINEARIZABLE, soon()))).isNull();
    }
  }

  @Test
  void aPinDoesNotWaitForTheVersionOfAnIntentThatHasGoneWithoutOne() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Replica leader = cluster.replica(cluster.awaitLeader());
      Attempt attempt = prepare(leader, "staged");
      try (PinnedShard pinned = PinnedShard.take(leader, Arc.ALL, false)) {
        var confirmed =
            awaitingState(() -> {
              pinned.confirm(Set.of(attempt.call()), Deadline.in(Duration.ofHours(1)));
              return pinned;
            });

        step(leader, new Abort(attempt));

        assertThat(confirmed)
            .failsWithin(TestCluster.TIMEOUT)
            .withThrowableOfType(ExecutionException.class)
            .withCauseInstanceOf(Failure.class);
      }
    }
  }

  @Test
  void aValueThatExpiredUnderAnIntentBlocksOnlyThePinsThatHaveIt() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Replica leader = cluster.replica(cluster.awaitLeader());
      var expiring = new Operation.Put(KEY, Bytes.utf8("old"), new Condition.None(), 60_000);
      assertThat(leader.write(new Command.Write(null, List.of(expiring)), soon()))
          .isInstanceOf(Outcome.Written.class);
      prepare(leader, "staged");
      cluster.clockAhead = Duration.ofMinutes(2);
      long hash = StorageKeys.hash(KEY);
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(() -> {
            var _ = leader.write(Command.Write.NOTHING, soon());
            assertThatExceptionOfType(Failure.class)
                .isThrownBy(() -> PinnedShard.take(leader, new Arc(hash, hash + 1), false).close())
                .matches(why -> why.isRefusal(Refusal.Reason.LOCKED));
          });

      PinnedShard.takeHash(leader, hash + 1).close();
    }
  }

  /// Returns when the work waits for its replica to change.
  private static <T> Future<T> awaitingState(Callable<T> work) {
    Caller<T> caller = Caller.of(work);
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() ->
            Stream.of(caller.thread().getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitState")));
    return caller.answer();
  }

  @Test
  void aNodeWhoseClockWasSetBackNamesItsTransactionsByTheTimeOfItsShards() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Replica leader = cluster.replica(cluster.awaitLeader());
      TxnCoordinators coordinators = coordinatorsBeside(leader, root);
      long behindMs = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
      var txn = new Txn(List.of(), List.of(KEY), List.of());
      Callable<TxnCoordinators.Answered> commit =
          () ->
              BlockingTask.await(
                  coordinators.commit(
                      coordinators.newId(txn, behindMs),
                      txn,
                      true,
                      new DispatchContext(soon(), false),
                      WithCallMemory.oneCall().memory()));
      assertThatExceptionOfType(Failure.class)
          .as("before it has looked at them")
          .isThrownBy(commit::call)
          .matches(why -> why.is(Errors.SESSION_EXPIRED));

      coordinators.noteTimes(List.of(leader));

      assertThat(commit.call().answer()).isInstanceOf(Committed.class);
    }
  }

  static TxnCoordinators coordinatorsBeside(Replica leader, Path root) throws Exception {
    var shards =
        new ShardDispatcher(
            leader.view().node(),
            new OneShard(leader),
            new GrpcForwarding(new PeerClients(new UnreachableNodes(), Optional.empty())),
            new DiskGuard(root, 0, 0),
            Time.SYSTEM);
    return new TxnCoordinators(shards, new LeaderDispatcher(shards, Time.SYSTEM));
  }

  private record OneShard(Replica leader) implements Routes {
    @Override
    public Sharding sharding() {
      return Sharding.equal(1);
    }

    @Override
    public Route forWrite(int shard, boolean forwarded) {
      return new Route.Local(leader);
    }

    @Override
    public Route forRead(int shard, boolean forwarded) {
      return new Route.Local(leader);
    }

    @Override
    public void leaderIs(int shard, String node) {}

    @Override
    public void couldNotAnswer(int shard, String node) {}
  }

  @Test
  void aPinIsConfirmedOnlyIfNothingWasWrittenSince() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String name = cluster.awaitLeader();
      Replica leader = cluster.replica(name);
      PinnedShard.ready(leader, soon());
      try (PinnedShard pinned = PinnedShard.take(leader, Arc.ALL, true)) {
        pinned.confirm(Set.of(), soon());
      }
      try (PinnedShard pinned = PinnedShard.take(leader, Arc.ALL, true)) {
        assertThat(leader.write(put("after the hold"), soon())).isInstanceOf(Outcome.Written.class);
        assertThatExceptionOfType(Failure.class)
            .isThrownBy(() -> pinned.confirm(Set.of(), soon()))
            .withMessageContaining("was written meanwhile");
      }
      try (PinnedShard pinned = PinnedShard.take(leader, Arc.ALL, false)) {
        for (String other : TestCluster.othersThan(name)) {
          cluster.stop(other);
        }
        assertThatExceptionOfType(Failure.class)
            .as("another leader may have written")
            .isThrownBy(() -> pinned.confirm(Set.of(), Deadline.in(Duration.ofMillis(300))));
      }
    }
  }

  /// A write waits during each attempt, and the confirmation comes later than the usual pause ends.
  @Test
  void aSnapshotWhoseStepsAreSlowIsConfirmedInTheEnd() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Replica leader = cluster.replica(cluster.awaitLeader());
      await()
          .atMost(TestCluster.TIMEOUT)
          .ignoreExceptionsInstanceOf(Failure.class)
          .untilAsserted(() -> {
            PinnedShard.ready(leader, soon());
            try (PinnedShard pinned = PinnedShard.take(leader, Arc.ALL, true)) {
              var _ = leader.write(put("meanwhile"), Deadline.in(Duration.ofMillis(500)));
              pinned.confirm(Set.of(), soon());
            }
          });
    }
  }

  @Test
  void aReplicaThatWasOpenedAfterTheFirstStepIsNotPinned() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String name = cluster.awaitLeader();
      try (var pins =
          new SnapshotPins(name, _ -> cluster.replica(name), Time.SYSTEM, Long.MAX_VALUE)) {
        pins.step("pin", 0, new PinStep.Ready(), soon());
        cluster.stop(name);
        cluster.start(name);

        assertThatExceptionOfType(Failure.class)
            .isThrownBy(
                () -> pins.step("pin", 0, new PinStep.Take(Arc.ALL, false, List.of()), soon()))
            .withMessageContaining("nothing was read, try again");
      }
    }
  }

  @Test
  void aSnapshotHasTheWritesThatWereDecidedElsewhereAndEndsWhenNobodyReadsIt() throws Exception {
    var now = new AtomicLong();
    Time time =
        new Time() {
          @Override
          public long nanos() {
            return now.get();
          }

          @Override
          public void pass(Duration pause) {}
        };
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Replica leader = cluster.replica(cluster.awaitLeader());
      var pins = new SnapshotPins("node", _ -> leader, time, Long.MAX_VALUE);
      Attempt attempt = prepare(leader, "staged");
      pins.step("decided", 0, new PinStep.Ready(), soon());
      long hash = StorageKeys.hash(KEY);
      assertThatExceptionOfType(Failure.class)
          .as("this shard alone cannot tell whether the staged write has committed")
          .isThrownBy(() -> pins.step("alone", 0, new PinStep.TakeHash(hash), soon()))
          .matches(why -> why.isRefusal(Refusal.Reason.LOCKED));
      PinnedShard.takeHash(leader, hash + 1).close();
      for (String pin : List.of("decided", "undecided")) {
        pins.step(pin, 0, new PinStep.Take(Arc.ALL, false, List.of()), soon());
      }
      pins.step("undecided", 0, new PinStep.Confirm(Set.of()), soon());
      var decided = new PinStep.Confirm(Set.of(attempt.call()));
      assertThatExceptionOfType(Failure.class)
          .as("the version is not known before the resolve")
          .isThrownBy(() -> pins.step("decided", 0, decided, Deadline.in(Duration.ofMillis(200))));

      var confirmed = awaitingState(() -> pins.step("decided", 0, decided, soon()));
      commit(leader, attempt);
      confirmed.get();
      assertThat(pins.page("undecided", 0, ALL).rows()).isEmpty();

      now.set(Duration.ofMinutes(4).toNanos());
      assertThat(pins.page("decided", 0, ALL).rows())
          .isEqualTo(((QueryResult.Page) leader.read(ALL, LINEARIZABLE, soon())).rows())
          .hasSize(1);
      now.set(Duration.ofMinutes(6).toNanos());
      pins.sweep();
      assertThat(pins.count()).isOne();
      assertThatExceptionOfType(Failure.class)
          .isThrownBy(() -> pins.page("undecided", 0, ALL))
          .matches(why -> why.is(Errors.SNAPSHOT_ENDED));

      pins.step("decided", 0, new PinStep.Drop(List.of()), soon());
      pins.sweep();
      assertThat(pins.count()).as("its last page can be asked for again").isOne();
      now.addAndGet(Duration.ofSeconds(5).toNanos());
      pins.sweep();
      assertThat(pins.count()).isZero();

      pins.step("shared", 0, new PinStep.Take(Arc.ALL, false, List.of("a", "b")), soon());
      for (String reader : List.of("a", "a", "", "stranger")) {
        pins.step("shared", 0, new PinStep.Drop(List.of(reader)), soon());
      }
      now.addAndGet(Duration.ofSeconds(5).toNanos());
      pins.sweep();
      assertThat(pins.page("shared", 0, ALL).rows()).as("b still reads it").hasSize(1);
      pins.step("shared", 0, new PinStep.Drop(List.of("b")), soon());
      now.addAndGet(Duration.ofSeconds(5).toNanos());
      pins.sweep();
      assertThat(pins.count()).isZero();

      pins.step("failed", 0, new PinStep.Drop(List.of()), soon());
      pins.step("failed", 0, new PinStep.Take(Arc.ALL, false, List.of()), soon());
      now.addAndGet(Duration.ofSeconds(30).toNanos());
      pins.sweep();
      assertThat(pins.count()).as("its drop has overtaken it").isZero();

      for (int i = 0; i <= 1_000; i++) {
        pins.step("p" + i, 0, new PinStep.Take(Arc.ALL, false, List.of()), soon());
        assertThat(pins.page("p" + i, 0, ALL).rows()).hasSize(1);
        assertThat(pins.page("p0", 0, ALL).rows()).hasSize(1);
      }
      assertThatExceptionOfType(Failure.class)
          .as("at the limit, the part that has gone unread the longest ends")
          .isThrownBy(() -> pins.page("p1", 0, ALL));

      var small = new SnapshotPins("node", _ -> leader, time, 1);
      small.step("large", 0, new PinStep.Ready(), soon());
      small.step("large", 0, new PinStep.Take(Arc.ALL, false, List.of()), soon());
      assertThat(small.count()).as("its memtable is above the limit").isZero();
      pins.close();
    }
  }
}
