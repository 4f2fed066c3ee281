package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.log.GroupCommitQueue;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Receipt;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A leader that was cut off must neither answer reads nor acknowledge writes. Each protection is
/// also taken away once, to see that the test would notice.
@SideBySide
class PartitionTest {
  private static final Duration SHORT = Duration.ofMillis(400);
  static final boolean NO_WATCHDOG = false;

  @TempDir Path root;

  @Test
  void aDeposedLeaderServesNoLinearizableRead() throws Exception {
    var weakness = new TestCluster.Weakness(UnaryOperator.identity(), false, NO_WATCHDOG);
    assertThat(readFromDeposedLeader(weakness)).isInstanceOf(QueryResult.Refused.class);
  }

  @Test
  void withoutTermConfirmationTheDeposedLeaderIsCaughtServingAStaleRead() throws Exception {
    var weakness = new TestCluster.Weakness(UnaryOperator.identity(), true, NO_WATCHDOG);
    assertThat(TestCluster.text(readFromDeposedLeader(weakness))).isEqualTo("old");
  }

  private QueryResult readFromDeposedLeader(TestCluster.Weakness weakness) throws Exception {
    try (TestCluster cluster = new TestCluster(root, weakness)) {
      String old = cluster.awaitLeader();
      assertThat(cluster.put(old, "key", "old", TestCluster.TIMEOUT))
          .isInstanceOf(Outcome.Written.class);
      cluster.awaitFirstEntries();
      // Ratis lets a leader without followers step down only while it is idle; a busy one goes on
      // believing.
      try (var _ = keepBusy(cluster, old)) {
        cluster.firewall().isolate(old);
        String next = cluster.awaitLeader(TestCluster.othersThan(old));
        assertThat(cluster.put(next, "key", "new", TestCluster.TIMEOUT))
            .isInstanceOf(Outcome.Written.class);
        QueryResult answer =
            cluster.get(old, "key", new ReadLevel.Linearizable(), TestCluster.TIMEOUT);
        assertThat(
                TestCluster.text(
                    cluster.get(next, "key", new ReadLevel.Linearizable(), TestCluster.TIMEOUT)))
            .isEqualTo("new");
        return answer;
      }
    }
  }

  /// Proposes without end, but slowly enough to stay below Ratis' bound of pending writes during a
  /// test.
  static ScheduledExecutorService keepBusy(TestCluster cluster, String node) {
    LogEntry nothing = new LogEntry(0, List.of(Command.Write.NOTHING), false);
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    var _ =
        timer.scheduleAtFixedRate(
            () -> {
              var _ = cluster.proposer(node).propose(nothing);
            },
            0,
            50,
            TimeUnit.MILLISECONDS);
    return timer;
  }

  @Test
  void aLeaderWithoutItsMajorityAcknowledgesNothing() throws Exception {
    Lost lost = writeToIsolatedLeader(TestCluster.Weakness.none());
    assertThat(lost.acknowledged()).isInstanceOf(Outcome.Indeterminate.class);
  }

  @Test
  void acknowledgingBeforeTheCommitIsCaughtLosingTheWrite() throws Exception {
    var weakness = new TestCluster.Weakness(PartitionTest::acknowledgeAtOnce, false, true);
    Lost lost = writeToIsolatedLeader(weakness);
    assertThat(lost.acknowledged()).isInstanceOf(Outcome.Written.class);
    assertThat(lost.readAfterHealing()).isNull();
  }

  private record Lost(Outcome acknowledged, @Nullable String readAfterHealing) {}

  private Lost writeToIsolatedLeader(TestCluster.Weakness weakness) throws Exception {
    try (TestCluster cluster = new TestCluster(root, weakness)) {
      String old = cluster.awaitLeader();
      cluster.awaitFirstEntries();
      // Before its first write a leader asks the others for their time, and takes none without.
      assertThat(cluster.put(old, "other", "first", TestCluster.TIMEOUT))
          .isInstanceOf(Outcome.Written.class);
      cluster.firewall().isolate(old);
      // The write ends when the leader steps down.
      Outcome outcome = cluster.put(old, "key", "only here", TestCluster.TIMEOUT);
      // A weakened leader acknowledges this write too early as well, so we look for it.
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            String next = cluster.awaitLeader(TestCluster.othersThan(old));
            var _ = cluster.put(next, "other", "value", TestCluster.TIMEOUT);
            return "value"
                .equals(TestCluster.text(cluster.get(next, "other", new ReadLevel.Stale(), SHORT)));
          });
      cluster.firewall().heal();
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() ->
              "value"
                  .equals(
                      TestCluster.text(cluster.get(old, "other", new ReadLevel.Stale(), SHORT))));
      return new Lost(
          outcome, TestCluster.text(cluster.get(old, "key", new ReadLevel.Stale(), SHORT)));
    }
  }

  private static GroupCommitQueue.Proposer acknowledgeAtOnce(GroupCommitQueue.Proposer real) {
    return (LogEntry entry) -> {
      var _ = real.propose(entry);
      Outcome written = new Outcome.Written(new Receipt(0, 1, 1), 1, List.of(false));
      return CompletableFuture.completedFuture(
          Collections.nCopies(entry.commands().size(), written));
    };
  }

  @Test
  void aLeaderWhoseMajorityIsSilentStepsDownThoughItIsBusy() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String old = cluster.awaitLeader();
      cluster.firewall().isolate(old);
      try (var _ = keepBusy(cluster, old)) {
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(() ->
                cluster.replica(old).view().leadership() instanceof LeadershipStatus.NotLeading);
      }
    }
  }

  @Test
  void boundedAndSessionReadsOfAFollowerAreAsFreshAsTheySay() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      String follower = TestCluster.othersThan(leader).getFirst();
      Outcome outcome = cluster.put(leader, "key", "value", TestCluster.TIMEOUT);
      assertThat(outcome).isInstanceOf(Outcome.Written.class);
      Receipt receipt = ((Outcome.Written) outcome).receipt();
      assertThat(
              TestCluster.text(
                  cluster.get(
                      follower, "key", new ReadLevel.Session(receipt), TestCluster.TIMEOUT)))
          .isEqualTo("value");
      assertThat(
              TestCluster.text(
                  cluster.get(
                      follower,
                      "key",
                      new ReadLevel.Bounded(Duration.ofMillis(10)),
                      TestCluster.TIMEOUT)))
          .isEqualTo("value");
      assertThat(
              cluster.get(
                  follower,
                  "key",
                  new ReadLevel.Session(new Receipt(0, receipt.term(), receipt.index() + 1_000)),
                  SHORT))
          .isInstanceOf(QueryResult.Refused.class);
    }
  }
}
