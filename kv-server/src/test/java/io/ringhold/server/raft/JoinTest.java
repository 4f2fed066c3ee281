package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ringhold.server.raft.log.StateDigests;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.ReplicaState;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.CheckpointProvider;
import io.ringhold.server.transfer.TransferProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica that is copied to a node that had none, takes the place of another, and is given up
/// again.
@SideBySide
class JoinTest {
  static final String NEW = "node-3";

  @TempDir Path root;

  @Test
  void aReplicaIsCopiedVotesInPlaceOfAnotherAndIsGivenBack() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST))) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fillAll(cluster, leader, "before", 40);
      RaftNode joining = cluster.startEmpty(NEW);
      assertThat(joining.holds(cluster.group())).isFalse();
      AtomicReference<ReplicaState> last = new AtomicReference<>();
      cluster.sabotage = (_, _, _) -> last.set(cluster.raft(NEW).state(TestCluster.SHARD));
      joining.copyShard(cluster.group(), () -> leader);
      assertThat(last.get())
          .isInstanceOfSatisfying(
              ReplicaState.Copying.class,
              copying ->
                  assertThat(copying.bytesDone())
                      .isGreaterThan(8 << 20)
                      .isLessThan(copying.bytesTotal()));
      assertThat(joining.state(TestCluster.SHARD)).isInstanceOf(ReplicaState.Open.class);
      assertThat(cluster.replica(NEW).leader()).isNull();

      // It comes back by itself, although no configuration has named it yet.
      cluster.stop(NEW);
      joining = cluster.startEmpty(NEW);
      assertThat(joining.holds(cluster.group())).isTrue();
      joining.addShard(cluster.group());
      assertThat(joining.locals().quarantined()).isEmpty();

      String leaving = TestCluster.othersThan(leader).getFirst();
      String staying = TestCluster.othersThan(leader).getLast();
      List<String> voters = List.of(leader, staying, NEW);
      cluster.vote(leader, voters);
      assertEqual(cluster, voters);

      cluster.raft(leaving).local(cluster.group()).drop();
      cluster.raft(leaving).local(cluster.group()).drop();
      assertThat(cluster.raft(leaving).replica(TestCluster.SHARD)).isNull();
      assertThat(cluster.raft(leaving).holds(cluster.group())).isFalse();
      assertThat(filesBelow(cluster.home(leaving).resolve("raft-parked")))
          .containsExactly("raft-meta");
      assertThat(filesBelow(cluster.home(leaving).resolve("shards"))).containsExactly("LOCK");

      // Nobody fills it up again under its old name but by a copy.
      cluster.raft(leaving).addShard(cluster.group());
      assertThat(cluster.raft(leaving).locals().quarantined()).containsKey(TestCluster.SHARD);
      String now = cluster.awaitLeader(voters);
      cluster.raft(leaving).copyShard(cluster.group(), () -> now);
      assertThat(cluster.raft(leaving).locals().quarantined()).isEmpty();
      cluster.vote(now, List.of(leader, staying, leaving));
      assertEqual(cluster, List.of(leader, staying, leaving));
    }
  }

  /// Its new term is far above the leader's.
  @Test
  void aCopyOnADiskThatLostItsTermGetsItsVote() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 2);
      String returning = TestCluster.othersThan(leader).getFirst();
      List<String> two = List.of(leader, TestCluster.othersThan(leader).getLast());
      cluster.vote(leader, two);
      cluster.raft(returning).local(cluster.group()).drop();
      Path log = cluster.home(returning).resolve("raft-parked/" + cluster.group().id());
      Files.writeString(log.resolve("current/raft-meta"), "");
      cluster.raft(returning).copyShard(cluster.group(), () -> cluster.awaitLeader(two));

      List<String> all = List.of(two.getFirst(), two.getLast(), returning);
      // The first try ends with an election.
      await()
          .atMost(TestCluster.TIMEOUT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(() -> cluster.vote(cluster.awaitLeader(two), all));
      assertEqual(cluster, all);
    }
  }

  /// Its log has no entry yet, only the tables that were copied.
  @Test
  void aCopyThatFallsBehindBeforeItGetsItsVoteCatchesUp() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST))) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 4);
      RaftNode joining = cluster.startEmpty(NEW);
      joining.copyShard(cluster.group(), cluster::awaitLeader);
      long copied = cluster.replica(NEW).appliedIndex();
      // The leader's log is held for a minute after the copy.
      cluster.clockAhead = Duration.ofMinutes(2);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            String writer = cluster.awaitLeader();
            // Until the leader's log has dropped what the copy needs. A write may be refused while
            // the leadership is handed over.
            Outcome written =
                cluster.put(writer, "after", "x".repeat(256 * 1024), TestCluster.TIMEOUT);
            cluster.raft(writer).flusher().flush();
            return written instanceof Outcome.Written
                && cluster.replica(writer).view().division().getRaftLog().getStartIndex()
                    > copied + 1;
          });
      leader = cluster.awaitLeader();
      List<String> voters = List.of(leader, TestCluster.othersThan(leader).getFirst(), NEW);
      cluster.vote(leader, voters);
      assertEqual(cluster, voters);
    }
  }

  /// Ratis closes a group that has no vote and hears no leader: also that of a replica that catches
  /// up when the leader dies under it.
  @Test
  void aReplicaThatHasNoVoteStaysOpenToBeGivenOne() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 2);
      String leaving = TestCluster.othersThan(leader).getFirst();
      String staying = TestCluster.othersThan(leader).getLast();
      Replica before = cluster.replica(leaving);
      // Only a replica whose confirmation is needed is sure to hear of its removal.
      cluster.vote(leader, List.of(leader, leaving));
      cluster.vote(leader, List.of(leader));
      await("a new replica in place of the one that was closed")
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            Replica now = cluster.raft(leaving).replica(TestCluster.SHARD);
            return now != null
                && now != before
                && cluster.raft(leaving).locals().quarantined().isEmpty();
          });
      // Whoever comes late to have the old one closed must not take the log from under the new one.
      before.incarnation().failed(new IOException("late"));
      before.incarnation().hasNoVote();
      assertThat(filesBelow(cluster.home(leaving).resolve("raft-parked"))).isEmpty();
      List<String> all = List.of(leader, staying, leaving);
      cluster.vote(leader, List.of(leader, leaving));
      cluster.vote(leader, all);
      assertEqual(cluster, all);
    }
  }

  /// Its files are touched by nobody else before it has let go of them.
  @Test
  void aGroupThatClosesByItselfIsWaitedFor() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      for (String node : TestCluster.othersThan(leader)) {
        RaftServer.Division division = cluster.replica(node).view().division();
        Thread.ofPlatform().daemon().start(division::close);
        while (!division.getInfo().getLifeCycleState().isClosingOrClosed()) {
          Thread.onSpinWait();
        }
        cluster.raft(node).local(cluster.group()).drop();
        assertThat(division.getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.CLOSED);
      }
    }
  }

  @Test
  void aCopyThatIsCancelledLeavesOnlyWhatTheNextOneUses() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST))) {
      String leader = cluster.awaitLeader();
      // A copy resumes with whole files, and each flush writes one.
      for (String key : List.of("first-", "second", "third-")) {
        CatchUpTest.fillAll(cluster, leader, key, 24);
        cluster.raft(leader).flusher().flush();
      }
      RaftNode joining = cluster.startEmpty(NEW);
      AtomicLong pieces = new AtomicLong();
      Thread copying = Thread.currentThread();
      cluster.sabotage =
          (_, _, _) -> {
            if (pieces.incrementAndGet() == 68) {
              copying.interrupt();
            }
          };
      assertThatThrownBy(() -> joining.copyShard(cluster.group(), () -> leader))
          .isInstanceOf(InterruptedException.class);
      assertThat(Thread.currentThread().isInterrupted()).isFalse();
      assertThat(joining.holds(cluster.group())).isFalse();
      assertThat(cluster.home(NEW).resolve("shards/shard-000")).doesNotExist();
      long first = joining.transfers().bytesReceived();

      joining.copyShard(cluster.group(), () -> leader);
      long second = joining.transfers().bytesReceived() - first;
      assertThat(second)
          .isLessThan(
              cluster.replica(NEW).store().stats().levels().stream()
                      .mapToLong(level -> level.bytes())
                      .sum()
                  / 2);
    }
  }

  /// All transfers of a shard write the same files.
  @Test
  void ofThreeTransfersTheThirdWaitsForTheFirstToo() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 2);
      RaftNode joining = cluster.startEmpty(NEW);
      CountDownLatch goesOn = new CountDownLatch(1);
      Set<Thread> receiving = ConcurrentHashMap.newKeySet();
      cluster.sabotage =
          (_, _, _) -> {
            receiving.add(Thread.currentThread());
            Uninterruptibles.awaitUninterruptibly(goesOn);
          };
      List<Thread> copies = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        Thread copy =
            Thread.ofPlatform()
                .start(() -> {
                  try {
                    joining
                        .transfers()
                        .fetch(cluster.group(), leader, false, TransferProgress.NONE);
                  } catch (IOException | InterruptedException _) {
                    // It has given way to the next one.
                  }
                });
        copies.add(copy);
        // The first one also waits for its checkpoint, and would give way there.
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(() -> !receiving.isEmpty() && copy.getState() == Thread.State.WAITING);
      }
      assertThat(receiving).containsExactly(copies.getFirst());
      goesOn.countDown();
      for (Thread copy : copies) {
        copy.join();
      }
      joining.copyShard(cluster.group(), () -> leader);
      assertThat(joining.replica(TestCluster.SHARD)).isNotNull();
    }
  }

  static void assertEqual(TestCluster cluster, List<String> nodes) throws Exception {
    // A replica that still fetches a checkpoint is opened anew, and may never apply the mark.
    long applied = cluster.highestAppliedIndex();
    nodes.forEach(node -> awaitApplied(cluster, node, applied));
    long index = cluster.markDigest(nodes);
    List<StateDigests.Digest> digests = new ArrayList<>();
    for (String node : nodes) {
      awaitApplied(cluster, node, index);
      digests.add(
          Objects.requireNonNull(
              cluster.replica(node).digest(index, Deadline.in(TestCluster.TIMEOUT)), node));
    }
    assertThat(digests).containsOnly(digests.getFirst());
  }

  private static void awaitApplied(TestCluster cluster, String node, long index) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() ->
            cluster.raft(node).replica(TestCluster.SHARD) instanceof Replica replica
                && replica.appliedIndex() >= index);
  }

  private static List<String> filesBelow(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).map(file -> file.getFileName().toString()).toList();
    }
  }
}
