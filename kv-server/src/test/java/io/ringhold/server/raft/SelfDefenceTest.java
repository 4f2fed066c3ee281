package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.log.GroupCommitQueue;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.CheckpointProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class SelfDefenceTest {
  @TempDir Path root;

  @Test
  void aReplicaThatFailsIsOpenedAgainOnceAndThenHasToBeReplaced() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 3);
      String victim = TestCluster.othersThan(leader).getFirst();
      Replica closed = cluster.replica(victim);
      // By itself, without a word to anybody.
      closed.view().division().close();
      awaitOpenedAgain(cluster, victim, closed);
      CatchUpTest.fill(cluster, leader, "after", 3);
      CatchUpTest.awaitCaughtUp(cluster, victim);

      cluster.raft(victim).storeFailed("shard-000", new IOException("on purpose"));
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.raft(victim).locals().damaged().contains(TestCluster.SHARD));
      assertThat(cluster.raft(victim).locals().quarantined()).containsKey(TestCluster.SHARD);
      assertThat(cluster.raft(victim).isAlive()).isTrue();
    }
  }

  /// Without it the shard may have no majority; then nobody else can mend it either.
  @Test
  void aReplicaThatTheDiskDoesNotLetOpenIsOpenedWhenItDoes() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 3);
      String victim = TestCluster.othersThan(leader).getFirst();
      // A log without a segment has nothing to be copied.
      CatchUpTest.awaitCaughtUp(cluster, victim);
      RaftNode raft = cluster.raft(victim);
      Replica closed = cluster.replica(victim);
      // In the place of the copy that the log is written into.
      Path inTheWay =
          root.resolve(victim)
              .resolve(
                  "raft/%s/current/rewritten/file".formatted(closed.view().groupId().getUuid()));
      Files.createDirectories(inTheWay);
      raft.storeFailed("shard-000", new IOException("on purpose"));
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> raft.locals().damaged().contains(TestCluster.SHARD));
      Path parked = Path.of(inTheWay.toString().replace("/raft/", "/raft-parked/"));
      Files.delete(parked);
      Files.delete(parked.getParent());
      awaitOpenedAgain(cluster, victim, closed);
      assertThat(raft.locals().damaged()).isEmpty();
      CatchUpTest.fill(cluster, cluster.awaitLeader(), "after", 3);
      CatchUpTest.awaitCaughtUp(cluster, victim);
    }
  }

  /// Operators flush, and so does every node that copies a replica from here.
  @Test
  void aReplicaThatIsToFlushOnAFullDiskStaysOpen() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 3);
      String full = TestCluster.othersThan(leader).getFirst();
      CatchUpTest.awaitCaughtUp(cluster, full);
      Replica replica = cluster.replica(full);
      cluster.fullDisks.add(full);
      assertThat(cluster.raft(full).flusher().flush())
          .as("not flushed")
          .containsExactly(TestCluster.SHARD);
      CatchUpTest.fill(cluster, cluster.awaitLeader(), "after", 3);
      CatchUpTest.awaitCaughtUp(cluster, full);
      assertThat(cluster.replica(full)).isSameAs(replica);
      cluster.fullDisks.clear();
      await().atMost(TestCluster.TIMEOUT).until(() -> replica.store().durable().index() > 0);
    }
  }

  /// Else moving shards away from a full disk would make no room there.
  @Test
  void aReplicaThatWaitsForRoomOnTheDiskCanBeDropped() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String full = TestCluster.othersThan(cluster.awaitLeader()).getFirst();
      var _ = fallBehind(cluster, full);
      cluster.raft(full).local(cluster.founders(full)).drop();
      assertThat(cluster.raft(full).replica(TestCluster.SHARD)).isNull();
    }
  }

  /// Ratis waits for the entries that are still to be applied.
  @Test
  void aGroupWhoseStoreFailsWhileItIsBeingClosedEndsAllTheSame() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String full = TestCluster.othersThan(cluster.awaitLeader()).getFirst();
      Replica replica = fallBehind(cluster, full);
      RaftServer.Division division = replica.view().division();
      cluster.raft(full).local(cluster.group()).giveUp();
      Thread closing = Thread.ofPlatform().start(division::close);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() ->
              Arrays.stream(closing.getStackTrace())
                  .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin")));
      replica.store().close();
      assertThat(closing.join(TestCluster.TIMEOUT)).isTrue();
    }
  }

  /// Returns when entries wait there for room on the disk.
  private static Replica fallBehind(TestCluster cluster, String full) throws Exception {
    cluster.awaitFirstEntries();
    cluster.fullDisks.add(full);
    // So many memtables may wait.
    cluster.raft(full).flusher().flush();
    cluster.raft(full).flusher().flush();
    Replica replica = cluster.replica(full);
    for (int i = 0; replica.stats().lag() < 5; i++) {
      String leader = cluster.awaitLeader(TestCluster.othersThan(full));
      var _ = cluster.put(leader, "key-" + i, "v".repeat(1_000_000), TestCluster.TIMEOUT);
    }
    return replica;
  }

  /// The order waits for a fence that its failed log will never commit. The failure is told on the
  /// engine's only flush thread, which other shards need.
  @Test
  void aLeaderThatFailsDuringAChangeOfVotersIsClosedAtOnce() throws Exception {
    CountDownLatch fenced = new CountDownLatch(1);
    UnaryOperator<GroupCommitQueue.Proposer> losesFences =
        real ->
            entry -> {
              if (entry.commands().getFirst() instanceof Command.Fence) {
                fenced.countDown();
                return new CompletableFuture<>();
              }
              return real.propose(entry);
            };
    var weakness = new TestCluster.Weakness(losesFences, false, true);
    try (TestCluster cluster = new TestCluster(root, weakness)) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 1);
      cluster.awaitFirstEntries();
      RaftNode raft = cluster.raft(leader);
      Replica closed = cluster.replica(leader);
      ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
      try {
        var _ =
            threads.submit(() ->
                raft.admin()
                    .changeVoters(
                        TestCluster.SHARD,
                        1,
                        List.of(),
                        List.of(),
                        Deadline.in(Duration.ofDays(1))));
        fenced.await();
        Future<?> told =
            threads.submit(() -> raft.storeFailed("shard-000", new IOException("on purpose")));
        assertThat(told).succeedsWithin(TestCluster.TIMEOUT);
        awaitOpenedAgain(cluster, leader, closed);
        CatchUpTest.fill(cluster, cluster.awaitLeader(), "after", 1);
      } finally {
        threads.shutdownNow();
      }
    }
  }

  @Test
  void aFollowerBehindADeadConnectionIsReachedByANewOne() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      String follower = TestCluster.othersThan(leader).getFirst();
      CatchUpTest.fill(cluster, leader, "before", 2);
      CatchUpTest.awaitCaughtUp(cluster, follower);
      cluster.firewall().freeze(leader, follower);
      CatchUpTest.fill(cluster, leader, "frozen", 20);
      CatchUpTest.awaitCaughtUp(cluster, follower);
    }
  }

  /// Nobody leads, so no leader can find out which connections are dead.
  @Test
  void afterANetworkFailureVotesGoThroughNewConnections() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 2);
      cluster.awaitFirstEntries();
      cluster.firewall().silence();
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> !cluster.replica(leader).view().division().getInfo().isLeader());
      cluster.firewall().heal();
      CatchUpTest.fill(cluster, cluster.awaitLeader(), "after", 2);
    }
  }

  /// A new leader's first entry is such a write, and it takes no other before.
  @Test
  void aWriteWhoseConfirmationsWereLostNeedsNoOtherToBeConfirmed() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 2);
      cluster.awaitFirstEntries();
      CatchUpTest.awaitCaughtUp(cluster, TestCluster.othersThan(leader).getFirst());
      CatchUpTest.awaitCaughtUp(cluster, TestCluster.othersThan(leader).getLast());
      cluster.firewall().loseAnswersTo("lost and found");
      long end = cluster.replica(leader).view().division().getRaftLog().getNextIndex();
      Future<Outcome> written =
          CompletableFuture.supplyAsync(
              () -> put(cluster, leader, "lost and found"), Thread.ofPlatform()::start);
      for (String follower : TestCluster.othersThan(leader)) {
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(() ->
                cluster.replica(follower).view().division().getRaftLog().getNextIndex() > end);
      }
      assertThat(written).isNotDone();
      cluster.firewall().breakUnanswered();
      assertThat(written.get()).isInstanceOf(Outcome.Written.class);
    }
  }

  private static Outcome put(TestCluster cluster, String node, String key) {
    try {
      return cluster.put(node, key, "value", TestCluster.TIMEOUT);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aTornTailIsCutAtStartAndAFlippedBitIsNot() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST))) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "key", 3);
      String victim = TestCluster.othersThan(leader).getFirst();
      CatchUpTest.awaitCaughtUp(cluster, victim);
      cluster.stop(victim);
      Path segment = cluster.openSegment(victim);
      byte[] log = Files.readAllBytes(segment);
      // The beginning of one more record, which nobody has acknowledged.
      byte[] begun = new byte[700];
      Arrays.fill(begun, (byte) 0x33);
      // 100,000 bytes, and a term.
      System.arraycopy(new byte[] {(byte) 0xa0, (byte) 0x8d, 0x06, 0x08, 0x01}, 0, begun, 0, 5);
      Files.write(segment, begun, StandardOpenOption.APPEND);
      cluster.start(victim);
      assertThat(cluster.raft(victim).locals().quarantined()).isEmpty();
      CatchUpTest.awaitCaughtUp(cluster, victim);
      cluster.stop(victim);
      segment = cluster.openSegment(victim);
      assertThat(Files.size(segment)).isNotEqualTo(log.length + 700);

      log = Files.readAllBytes(segment);
      log[log.length / 2] ^= 1;
      Files.write(segment, log);
      cluster.start(victim);
      assertThat(cluster.raft(victim).locals().damaged()).containsExactly(TestCluster.SHARD);
      assertThat(Files.readAllBytes(cluster.openSegment(victim))).isEqualTo(log);
    }
  }

  @Test
  void aReplicaThatForgotItsTermOnAFullDiskServesAgain() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 3);
      String victim = TestCluster.othersThan(leader).getFirst();
      CatchUpTest.awaitCaughtUp(cluster, victim);
      cluster.stop(victim);
      Files.writeString(cluster.openSegment(victim).resolveSibling("raft-meta"), "");
      cluster.start(victim);
      assertThat(cluster.raft(victim).locals().quarantined()).isEmpty();
      // Its new term costs one election.
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> put(cluster, cluster.awaitLeader(), "after") instanceof Outcome.Written);
      CatchUpTest.awaitCaughtUp(cluster, victim);
    }
  }

  @Test
  void aStopWhileShardsAreOpenedDamagesNothing() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      cluster.awaitLeader();
      String node = "node-0";
      cluster.stop(node);
      RaftNode raft = cluster.startEmpty(node);
      Thread.currentThread().interrupt();
      raft.addShard(cluster.group());
      assertThat(Thread.interrupted()).isTrue();
      assertThat(raft.locals().quarantined()).isEmpty();
      assertThat(raft.locals().damaged()).isEmpty();
      assertThat(raft.replicas()).isEmpty();
    }
  }

  private static void awaitOpenedAgain(TestCluster cluster, String node, Replica closed) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> {
          Replica now = cluster.raft(node).replica(TestCluster.SHARD);
          return now != null
              && now != closed
              && cluster.raft(node).locals().quarantined().isEmpty();
        });
  }
}
