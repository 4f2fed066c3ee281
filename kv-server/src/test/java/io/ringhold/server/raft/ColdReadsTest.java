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
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.io.ReadPool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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
      Replica replica = cluster.replica(node);
      replica.awaitState(() -> replica.appliedIndex() >= index, soon());
      cluster.raft(node).flusher().flush();
      assertThat(replica.reader().peek(key(CACHED))).isPresent();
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
    var _ = Errors.written(leader.write(new Command.Write(null, List.of(put(0))), soon()));

    disk.complete(true);
    assertThat(gets).allMatch(get -> VALUE.equals(TestCluster.text(get.join())));
    assertThat(leader.problem()).isNull();
    assertThat(leader.term()).isEqualTo(term);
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
