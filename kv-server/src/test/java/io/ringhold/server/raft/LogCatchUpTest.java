package io.ringhold.server.raft;

import static io.ringhold.server.raft.CatchUpTest.assertEqualReplicas;
import static io.ringhold.server.raft.CatchUpTest.awaitCaughtUp;
import static io.ringhold.server.raft.CatchUpTest.fallBehind;
import static io.ringhold.server.raft.CatchUpTest.fill;
import static io.ringhold.server.raft.TestCluster.NAMES;
import static io.ringhold.server.raft.TestCluster.TIMEOUT;
import static io.ringhold.server.raft.TestCluster.othersThan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.TestCluster.Weakness;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.LogLimits;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.transfer.CheckpointProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the log of a shard keeps for replicas that are behind, and what these cost its writers.
@SideBySide
class LogCatchUpTest {
  private static final Weakness SHORT_LOGS = Weakness.shortLogs(CheckpointProvider.Maker.HONEST);

  /// With a key of this length, [CatchUpTest#fill] writes values of about 0.9 MiB.
  private static final String LARGE = "a-key-that-makes-it-large";

  @TempDir Path root;

  @Test
  void aFollowerThatMissedLessThanItsShardCopiesNoTableWhoeverLeads() throws Exception {
    try (var cluster = new TestCluster(root, Weakness.none())) {
      String leader = cluster.awaitLeader();
      // The follower will miss less than the shard holds, but more than its flushed tables do.
      fill(cluster, leader, LARGE, 8);
      String away = othersThan(leader).getFirst();
      awaitCaughtUp(cluster, away);
      long applied = cluster.replica(away).appliedIndex();
      for (String node : othersThan(away)) {
        var division = cluster.replica(node).view().division();
        await()
            .atMost(TIMEOUT)
            .until(() ->
                division.getCommitInfos().stream().allMatch(i -> i.getCommitIndex() >= applied));
      }
      cluster.stop(away);

      fill(cluster, cluster.awaitLeader(), LARGE + "r", 90);
      for (String node : othersThan(away)) {
        cluster.replica(node).truncator().truncate();
        cluster.raft(node).flusher().flush();
        assertThat(logBytes(cluster, node)).isGreaterThan(LogLimits.BYTES_MIN + (8 << 20));
      }
      cluster.stop(leader);
      cluster.start(away);
      awaitCaughtUp(cluster, away);

      assertThat(cluster.raft(away).transfers().bytesReceived()).isZero();
      cluster.start(leader);
      assertEqualReplicas(cluster);
    }
  }

  @Test
  void theHeapBoundsTheLogOfAnAbsentFollowerWhichThenCopiesTheShard() throws Exception {
    try (var cluster = withEntriesMax(Weakness.none(), 20)) {
      String away = fallBehind(cluster);

      cluster.start(away);
      awaitCaughtUp(cluster, away);

      assertThat(cluster.raft(away).transfers().bytesReceived()).isPositive();
      assertEqualReplicas(cluster);
    }
  }

  @Test
  void everyVoterKeepsTheLogBehindACopyThatAnotherOneSends() throws Exception {
    try (var cluster = new TestCluster(root, SHORT_LOGS)) {
      String away = fallBehind(cluster);
      var sender = new CompletableFuture<String>();
      var written = new CountDownLatch(1);
      cluster.sabotage =
          (from, _, _) -> {
            sender.complete(from);
            written.await();
          };
      cluster.start(away);
      String source = sender.join();
      String third = othersThan(away).stream().filter(n -> !n.equals(source)).findAny().get();
      long held =
          cluster
              .raft(source)
              .transfers()
              .checkpoints()
              .holds(ShardGroup.storeName(TestCluster.SHARD))
              .getFirst()
              .index();
      await().atMost(TIMEOUT).until(() -> cluster.replica(third).truncator().holds().count() > 0);

      fill(cluster, cluster.awaitLeader(), "meanwhile", 30);
      awaitCaughtUp(cluster, third);
      cluster.raft(third).flusher().flush();

      assertThat(log(cluster, third).getStartIndex()).isLessThanOrEqualTo(held);
      written.countDown();
    }
  }

  @Test
  void aSlowCopyWhoseLogWouldNotFitSlowsTheWritersUntilItEnds() throws Exception {
    try (var cluster = withEntriesMax(SHORT_LOGS, 2_000)) {
      String away = fallBehind(cluster);
      String leader = cluster.awaitLeader();
      cluster.bytesPerSecond = 256 << 10;
      cluster.start(away);

      assertThat(writeUntil(cluster, leader, true)).contains("a copy of the shard needs");

      cluster.bytesPerSecond = 0;
      awaitCaughtUp(cluster, away);
      assertThat(writeUntil(cluster, cluster.awaitLeader(), false)).isEmpty();
    }
  }

  /// Returns why the writes are slowed.
  private static String writeUntil(TestCluster cluster, String leader, boolean isSlowed) {
    return await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> {
              put(cluster, leader, new Condition.None());
              String why = cluster.replica(leader).flowControl().slowedBecause();
              return why == null ? "" : why;
            },
            why -> why.isEmpty() != isSlowed);
  }

  @Test
  void aFollowerThatCannotApplyGetsNoMoreEntriesThanItHasRoomFor() throws Exception {
    var unblocked = new CompletableFuture<Boolean>();
    try (var cluster = withEntriesMax(Weakness.none(), 20)) {
      String leader = cluster.awaitLeader();
      String slow = othersThan(leader).getFirst();
      put(cluster, leader, new Condition.None());
      awaitCaughtUp(cluster, slow);
      cluster.raft(slow).flusher().flush();
      cluster.onTableRead =
          () -> {
            String thread = Thread.currentThread().getName();
            if (thread.startsWith(slow) && thread.endsWith("StateMachineUpdater")) {
              unblocked.join();
            }
          };
      try {
        // Applying the condition reads the table.
        put(cluster, leader, new Condition.IfAbsent());
        await()
            .atMost(TIMEOUT)
            .pollInterval(Duration.ofMillis(10))
            .until(() -> {
              put(cluster, leader, new Condition.None());
              return log(cluster, leader).getNextIndex() - log(cluster, slow).getNextIndex() > 50;
            });
        assertThat(cluster.raft(slow).backlogs())
            .anyMatch(backlog -> backlog.logBytesPerSecondMax() == 0);
      } finally {
        unblocked.complete(true);
      }

      awaitCaughtUp(cluster, slow);
      assertEqualReplicas(cluster);
    }
  }

  private static void put(TestCluster cluster, String leader, Condition condition)
      throws InterruptedException {
    assertThat(cluster.write(leader, null, condition, "key", "value", TIMEOUT))
        .isNotInstanceOfAny(Outcome.Refused.class, Outcome.Indeterminate.class);
  }

  private TestCluster withEntriesMax(Weakness weakness, long entries) throws IOException {
    var cluster = new TestCluster(root, weakness, List.of());
    cluster.logLimits = new LogLimits(TestCluster.ROOMY.spareDiskBytes(), entries);
    for (String node : NAMES) {
      cluster.start(node);
    }
    return cluster;
  }

  private static RaftLog log(TestCluster cluster, String node) throws IOException {
    return cluster.replica(node).view().division().getRaftLog();
  }

  private static long logBytes(TestCluster cluster, String node) {
    return cluster.replica(node).stats().report().logBytes();
  }
}
