package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What happens to a replica while Ratis opens its group. The hooks that hold Ratis there are
/// static, so these tests run alone.
@Tag("slow")
class OpeningGroupTest {
  @TempDir Path root;

  /// Ratis opens a group on a thread of its own, also when nobody waits for it any more.
  @Test
  void aCopyThatIsCancelledWhileItsGroupOpensCanBeMadeAgain() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 2);
      RaftNode joining = cluster.startEmpty(JoinTest.NEW);
      Thread copying = Thread.currentThread();
      CodeInjectionForTesting.put(
          "RaftServerImpl.startComplete",
          (_, _, _) -> {
            copying.interrupt();
            while (copying.isInterrupted()) {
              Thread.onSpinWait();
            }
            return true;
          });
      try {
        assertThatThrownBy(() -> joining.copyShard(cluster.group(), () -> leader))
            .isInstanceOf(InterruptedException.class);
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
      } finally {
        CodeInjectionForTesting.remove("RaftServerImpl.startComplete");
      }
      joining.copyShard(cluster.group(), () -> leader);
      List<String> voters =
          List.of(leader, TestCluster.othersThan(leader).getFirst(), JoinTest.NEW);
      cluster.vote(leader, voters);
      JoinTest.assertEqual(cluster, voters);
    }
  }

  /// One thread of Ratis opens all groups of a node, and whoever asks for one that waits for its
  /// turn waits with it. Terms are asked for on threads that many others need.
  @Test
  void aReplicaWhoseGroupWaitsToBeOpenedAnswersAtOnce() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String node = TestCluster.othersThan(cluster.awaitLeader()).getFirst();
      cluster.awaitFirstEntries();
      cluster.stop(node);
      RaftNode raft = cluster.startEmpty(node);
      ShardGroup other = new ShardGroup(1, UUID.randomUUID(), cluster.founders(node).members());
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
          HeldOpening held = new HeldOpening(node)) {
        var _ = threads.submit(() -> raft.addShard(cluster.founders(node)));
        held.awaitReading();
        var _ = threads.submit(() -> raft.addShard(other));
        await()
            .atMost(TestCluster.TIMEOUT)
            .untilAsserted(() ->
                assertThat(raft.server().getGroupIds()).contains(RaftGroupId.valueOf(other.id())));
        Replica waiting = Objects.requireNonNull(raft.replica(1));
        assertThat(threads.submit(waiting::term))
            .succeedsWithin(TestCluster.TIMEOUT)
            .isEqualTo(-1L);
        // For this reason, and not for that of a closed one, the node asks again by itself.
        assertThat(waiting.view().leadership())
            .isInstanceOfSatisfying(
                LeadershipStatus.NotLeading.class,
                leadership ->
                    assertThat(leadership.refusal().reason()).isEqualTo(Refusal.Reason.NO_LEADER));
      }
    }
  }

  /// It stays closed, and would be taken for open.
  @Test
  void aReplicaThatFailsWhileItIsOpenedIsNotSaidToBeServed() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String victim = TestCluster.othersThan(cluster.awaitLeader()).getFirst();
      RaftNode raft = cluster.raft(victim);
      CodeInjectionForTesting.put(
          "RaftServerImpl.startComplete",
          (_, _, _) -> {
            raft.storeFailed("shard-000", new IOException("again"));
            return true;
          });
      try {
        raft.storeFailed("shard-000", new IOException("on purpose"));
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(() -> raft.locals().damaged().contains(TestCluster.SHARD));
      } finally {
        CodeInjectionForTesting.remove("RaftServerImpl.startComplete");
      }
      assertThat(raft.locals().quarantined()).containsEntry(TestCluster.SHARD, "failed: again");
    }
  }

  /// The voters that elected the next leader are a majority. One of them that has just been started
  /// has not read yet how it voted.
  @Test
  void aVoterThatIsReadingItsLogConfirmsNoDeposedLeader() throws Exception {
    assertThat(readWhileAVoterReadsItsLog(LongUnaryOperator.identity()))
        .isInstanceOf(QueryResult.Refused.class);
  }

  @Test
  void aTermThatIsTakenForTheFirstUntilItIsReadIsCaughtServingAStaleRead() throws Exception {
    assertThat(TestCluster.text(readWhileAVoterReadsItsLog(term -> Math.max(1, term))))
        .isEqualTo("old");
  }

  private QueryResult readWhileAVoterReadsItsLog(LongUnaryOperator heardTerm) throws Exception {
    var weakness =
        new TestCluster.Weakness(UnaryOperator.identity(), false, PartitionTest.NO_WATCHDOG);
    try (TestCluster cluster = new TestCluster(root, weakness)) {
      String old = cluster.awaitLeader();
      assertThat(cluster.put(old, "key", "old", TestCluster.TIMEOUT))
          .isInstanceOf(Outcome.Written.class);
      cluster.awaitFirstEntries();
      try (var _ = PartitionTest.keepBusy(cluster, old)) {
        cluster.firewall().isolate(old);
        List<String> others = TestCluster.othersThan(old);
        String next = cluster.awaitLeader(others);
        assertThat(cluster.put(next, "key", "new", TestCluster.TIMEOUT))
            .isInstanceOf(Outcome.Written.class);
        String voter = others.get(1 - others.indexOf(next));
        cluster.stop(voter);
        cluster.firewall().heal(old, voter);
        cluster.heardTerm = heardTerm;
        try (ExecutorService starting = Executors.newVirtualThreadPerTaskExecutor();
            HeldOpening opening = new HeldOpening(voter)) {
          var _ =
              starting.submit(() -> {
                cluster.start(voter);
                return voter;
              });
          opening.awaitReading();
          return cluster.get(old, "key", new ReadLevel.Linearizable(), TestCluster.TIMEOUT);
        }
      }
    }
  }
}
