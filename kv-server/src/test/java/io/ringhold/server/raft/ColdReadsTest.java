package io.ringhold.server.raft;

import static io.ringhold.server.raft.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.ReadModifyWrite;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.io.ReadMode;
import io.ringhold.storage.io.ReadPool;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnAnswer;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnReply;
import io.ringhold.txn.TxnWrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs requests on a cluster whose reads of tables stall until the test lets them go on.
@SideBySide
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ColdReadsTest {
  /// The keys below this number are each in a block of their own, which is not cached.
  private static final int COLD = 16;

  private static final int CACHED = COLD;
  private static final String VALUE = "7" + " ".repeat(5_000);

  private final CompletableFuture<Boolean> disk = new CompletableFuture<>();
  private final Set<Thread> stalled = ConcurrentHashMap.newKeySet();
  private TestCluster cluster;
  private String name;
  private Replica leader;

  @BeforeEach
  void fill(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, TestCluster.Weakness.none());
    name = cluster.awaitLeader();
    leader = cluster.replica(name);
    var puts = new Command.Write(null, each(COLD + 1, ColdReadsTest::put));
    long index = Errors.written(leader.write(puts, soon())).receipt().index();
    for (String node : TestCluster.NAMES) {
      awaitApplied(node, index);
      cluster.raft(node).flusher().flush();
      assertThat(cluster.replica(node).reader().peek(key(CACHED))).isPresent();
    }
  }

  @AfterEach
  void close() throws IOException {
    disk.complete(true);
    cluster.close();
  }

  @Test
  void theMissesOfABatchWaitSideBySideAndItsHitsAreAnswered() {
    stall(name);
    var sent = new CompletableFuture<Boolean>();
    var batch = new ReadBatch();
    List<CompletableFuture<QueryResult>> gets = new ArrayList<>();

    BatchingScope.of(() -> {
      var _ = get(CACHED, batch).thenRun(() -> BatchingScope.afterwards(() -> sent.complete(true)));
      gets.addAll(each(COLD + 1, number -> get(number, batch)));
    });

    assertThat(TestCluster.text(gets.get(CACHED).join())).isEqualTo(VALUE);
    assertThat(sent.join()).isTrue();
    awaitStalled(COLD);
    assertThat(stalled).noneMatch(Thread::isVirtual);
    disk.complete(true);
    assertThat(gets).allMatch(get -> VALUE.equals(TestCluster.text(get.join())));
  }

  @Test
  void aBatchThatStaysOnItsThreadIsCaughtWaitingBehindItsFirstMiss() {
    cluster.beforeDiskWait = () -> {};
    stall(name);
    var batch = new ReadBatch();
    List<CompletableFuture<QueryResult>> gets = new ArrayList<>();

    BatchingScope.of(() -> gets.addAll(each(COLD + 1, number -> get(number, batch))));

    awaitStalled(1);
    assertThat(TestCluster.text(get(CACHED, new ReadBatch()).join())).isEqualTo(VALUE);
    assertThat(gets).noneMatch(CompletableFuture::isDone);
    assertThat(stalled).hasSize(1);
  }

  @Test
  void aGetUsesTheRefusableGetMode() throws InterruptedException {
    Set<Boolean> wasInThatMode = ConcurrentHashMap.newKeySet();
    cluster.beforeDiskWait = () -> wasInThatMode.add(ReadMode.REFUSABLE_GET.isCurrent());
    int number = 0;
    for (var level : List.of(new ReadLevel.Linearizable(), new ReadLevel.Stale())) {
      wasInThatMode.clear();
      var _ = leader.read(new Query.Get(key(number++)), level, soon());
      assertThat(wasInThatMode).as(level.toString()).containsExactly(true);
    }
  }

  @Test
  void tooManyMissesAreRefusedAndHarmNeitherHitsNorTheReplica() throws Exception {
    long term = leader.term();
    stall(name);
    var gets = each(ReadPool.IN_FLIGHT_MAX, number -> get(number % COLD, new ReadBatch()));
    await().atMost(TIMEOUT).until(() -> inFlight() == ReadPool.IN_FLIGHT_MAX);

    for (var level : List.of(new ReadLevel.Linearizable(), new ReadLevel.Stale())) {
      assertThat(leader.read(new Query.Get(key(0)), level, soon()))
          .isInstanceOfSatisfying(
              QueryResult.Refused.class, refused -> assertOverloaded(refused.refusal()));
    }
    assertThat(TestCluster.text(get(CACHED, new ReadBatch()).join())).isEqualTo(VALUE);
    assertThat(propose(increment(0)).join())
        .isInstanceOfSatisfying(
            Outcome.Refused.class, refused -> assertOverloaded(refused.refusal()));
    var _ = Errors.written(propose(write(put(0))).join());

    disk.complete(true);
    assertThat(gets).allMatch(get -> VALUE.equals(TestCluster.text(get.join())));
    assertThat(leader.problem()).isNull();
    assertThat(leader.term()).isEqualTo(term);
  }

  @ParameterizedTest
  @ValueSource(strings = {"increments", "conditions", "batch", "transaction", "old values"})
  void aLeaderFetchesWhatWritesReadAndAppliesOthersMeanwhile(String kind) throws Exception {
    List<Command> commands = commands(kind);
    stall(name);

    List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
    BatchingScope.of(() -> commands.forEach(command -> outcomes.add(propose(command))));

    awaitStalled(COLD);
    assertThat(propose(increment(CACHED)).join()).isInstanceOf(Outcome.Written.class);
    disk.complete(true);
    assertThat(outcomes).allMatch(outcome -> succeeded(outcome.join()));
    assertThat(stalled).noneMatch(ColdReadsTest::appliesTheLog);
  }

  @Test
  void aWriteThatSkipsThePrefetchIsCaughtReadingOnTheApplyingThread() {
    stall(name);

    var _ = leader.commitQueue().submit(increment(0), soon());

    awaitStalled(1);
    assertThat(stalled).allMatch(ColdReadsTest::appliesTheLog);
  }

  @ParameterizedTest
  @ValueSource(strings = {"batch", "transaction"})
  void aFollowerFetchesTheKeysOfAnEntrySideBySideAndServesScansMeanwhile(String kind)
      throws Exception {
    String follower = TestCluster.othersThan(name).getFirst();
    stall(follower);

    assertThat(propose(commands(kind).getFirst()).join()).matches(ColdReadsTest::succeeded);

    awaitStalled(COLD);
    // A scan needs the lock that is held while an entry is applied.
    cluster.replica(follower).machine().view(null).close();
    disk.complete(true);
    awaitApplied(follower, leader.appliedIndex());
  }

  @Test
  void aFollowerThatIsBehindFetchesTheKeysOfManyEntriesSideBySide() throws Exception {
    String follower = TestCluster.othersThan(name).getFirst();
    fallBehind(follower);

    // The entry that stalled had one key, and all others are read ahead at the next miss.
    awaitStalled(COLD - 1);
    disk.complete(true);
    awaitApplied(follower, leader.appliedIndex());
    assertThat(each(COLD, number -> cluster.replica(follower).reader().peek(key(number))))
        .allMatch(found -> found.orElseThrow().value().equals(Bytes.utf8("8")));
  }

  @Test
  void aFollowerThatFetchesOnOneThreadIsCaughtWaitingForEachKeyInTurn() throws Exception {
    cluster.beforeDiskWait = () -> {};
    String follower = TestCluster.othersThan(name).getFirst();
    fallBehind(follower);

    awaitStalled(2);
    assertThat(cluster.raft(follower).engine().stats().diskReads().inFlight()).isEqualTo(1);
  }

  /// Holds the follower at its first increment until its log has an entry for each other cold key.
  private void fallBehind(String follower) throws Exception {
    var reading = new CompletableFuture<Boolean>();
    var appended = new CompletableFuture<Boolean>();
    cluster.onTableReadOf.put(
        follower,
        () -> {
          reading.complete(true);
          appended.join();
        });
    try {
      for (int number = 0; number < COLD; number++) {
        var _ = Errors.written(propose(increment(number)).join());
        reading.join();
      }
      RaftLog log = cluster.replica(follower).view().division().getRaftLog();
      await().atMost(TIMEOUT).until(() -> log.getNextIndex() > leader.appliedIndex());
      stall(follower);
    } finally {
      appended.complete(true);
    }
  }

  private List<Command> commands(String kind) throws InterruptedException {
    return switch (kind) {
      case "increments" -> each(COLD, ColdReadsTest::increment);
      case "conditions" ->
          each(
              COLD,
              number ->
                  write(
                      new Operation.Put(
                          key(number), Bytes.EMPTY, new Condition.IfVersion(number + 1))));
      case "batch" ->
          List.of(
              new Command.Write(
                  null,
                  each(COLD, number -> new Operation.Delete(key(number), new Condition.None()))));
      case "transaction" -> {
        var txn =
            new Txn(
                each(4, number -> new TxnCondition.IfValue(key(number), Bytes.utf8(VALUE))),
                each(6, number -> key(4 + number)),
                each(6, number -> new TxnWrite.Increment(key(10 + number), 1, 0)));
        var id = new TxnId(System.currentTimeMillis(), Bytes.EMPTY, 1);
        yield List.of(
            new Command.Transact(
                new TxnLogCommand.Commit(new Attempt(id, txn.anchor(), 1, 0), txn)));
      }
      default -> {
        var keep = new Command.KeepHistory(Long.MAX_VALUE, Long.MAX_VALUE, 1 << 30, 1 << 30);
        var _ = Errors.written(leader.write(keep, soon()));
        yield each(COLD, number -> write(put(number)));
      }
    };
  }

  private static boolean succeeded(Outcome outcome) {
    return outcome instanceof Outcome.Written
        || (outcome instanceof Outcome.Replied(_, TxnReply.Decided(var decision))
            && decision.answer() instanceof TxnAnswer.Committed);
  }

  private static boolean appliesTheLog(Thread thread) {
    return thread.getName().endsWith("StateMachineUpdater");
  }

  private void awaitApplied(String node, long index) {
    await().atMost(TIMEOUT).until(() -> cluster.replica(node).appliedIndex() >= index);
  }

  private CompletableFuture<Outcome> propose(Command command) {
    return leader.propose(command, soon(), () -> false);
  }

  private static Command increment(int number) {
    return write(
        new Operation.Edit(key(number), new ReadModifyWrite.Increment(1, 0), new Condition.None()));
  }

  private static Command write(Operation operation) {
    return new Command.Write(null, List.of(operation));
  }

  private static void assertOverloaded(Refusal refusal) {
    assertThat(refusal.reason()).isEqualTo(Refusal.Reason.OVERLOADED);
    assertThat(refusal.message()).contains("reads wait for the disk");
  }

  private int inFlight() {
    return cluster.raft(name).engine().stats().diskReads().inFlight();
  }

  private void stall(String node) {
    cluster.onTableReadOf.put(
        node,
        () -> {
          stalled.add(Thread.currentThread());
          disk.join();
        });
  }

  private void awaitStalled(int reads) {
    await().atMost(TIMEOUT).until(() -> stalled.size() >= reads);
  }

  private CompletableFuture<QueryResult> get(int number, ReadBatch batch) {
    return leader.read(
        new Query.Get(key(number)), new ReadLevel.Linearizable(), batch, soon(), () -> false);
  }

  private static Operation put(int number) {
    return new Operation.Put(key(number), Bytes.utf8(VALUE), new Condition.None());
  }

  private static Deadline soon() {
    return Deadline.in(TIMEOUT);
  }

  private static Bytes key(int number) {
    return StorageKeys.prefix(1).concat(Bytes.utf8("{t}" + (100 + number)));
  }

  private static <T> List<T> each(int count, IntFunction<T> one) {
    return IntStream.range(0, count).mapToObj(one).toList();
  }
}
