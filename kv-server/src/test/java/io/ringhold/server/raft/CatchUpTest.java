package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.log.StateDigests;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.CheckpointProvider;
import io.ringhold.storage.ForgedCheckpoint;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica that was away for so long that the others' logs do not reach back to it.
@SideBySide
public class CatchUpTest {
  private static final List<String> NODES = List.of("node-0", "node-1", "node-2");
  private static final int VALUE_BYTES = 256 * 1024;

  /// The state that a replica lacks after [#fallBehind] is sent in more than so many pieces.
  private static final int PIECES = 60;

  @TempDir Path root;

  @Test
  void itFetchesTheStateAndTheOthersGoOn() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST))) {
      String away = fallBehind(cluster);
      String leader = cluster.awaitLeader(TestCluster.othersThan(away));
      CountDownLatch begun = new CountDownLatch(1);
      CountDownLatch written = new CountDownLatch(1);
      cluster.sabotage =
          (_, _, _) -> {
            begun.countDown();
            written.await();
          };
      cluster.start(away);
      begun.await();
      // In the middle of the transfer: it holds up nobody.
      fill(cluster, leader, "meanwhile", 10);
      written.countDown();
      awaitCaughtUp(cluster, away);
      assertEqualReplicas(cluster);
      assertThat(cluster.raft(away).transfers().bytesReceived()).isPositive();
      assertNothingLeft(cluster);

      // Again, after a restart of all on what was installed.
      for (String node : NODES) {
        cluster.stop(node);
      }
      for (String node : NODES) {
        cluster.start(node);
      }
      assertEqualReplicas(cluster);
    }
  }

  @Test
  void aTransferThatBreaksGoesOnWithWhatHasArrived() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST))) {
      String away = fallBehind(cluster);
      AtomicLong pieces = new AtomicLong();
      cluster.sabotage =
          (_, _, _) -> {
            if (pieces.incrementAndGet() == PIECES - 5) {
              throw new IOException("broken on purpose");
            }
          };
      cluster.start(away);
      awaitCaughtUp(cluster, away);
      assertThat(pieces).hasValueGreaterThan(PIECES);
      assertEqualReplicas(cluster);
      assertNothingLeft(cluster);
    }
  }

  @Test
  void theSenderAndThenTheReceiverDieOnTheWay() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST))) {
      String away = fallBehind(cluster);
      List<String> others = TestCluster.othersThan(away);
      AtomicLong pieces = new AtomicLong();
      CountDownLatch firstHalf = new CountDownLatch(1);
      CountDownLatch secondHalf = new CountDownLatch(1);
      CountDownLatch never = new CountDownLatch(1);
      cluster.sabotage =
          (_, _, _) -> {
            long piece = pieces.incrementAndGet();
            if (piece == PIECES / 2) {
              firstHalf.countDown();
              never.await();
            } else if (piece == PIECES - 5) {
              secondHalf.countDown();
              never.await();
            }
          };
      cluster.start(away);
      firstHalf.await();
      String sender = cluster.awaitLeader(others);
      cluster.stop(sender);
      // Until the sender is back nobody leads: the one that is left knows more than a replica that
      // is behind, but the two are a majority.
      cluster.stop(away);
      cluster.start(away);
      secondHalf.await();
      cluster.stop(away);
      cluster.sabotage = (_, _, _) -> {};
      cluster.start(sender);
      cluster.start(away);
      awaitCaughtUp(cluster, away);
      assertEqualReplicas(cluster);
      // The receiver may have died on another sender than on the one that it came back to.
      cluster.clockAhead = Duration.ofMinutes(11);
      await().atMost(TestCluster.TIMEOUT).untilAsserted(() -> assertNothingLeft(cluster));
    }
  }

  /// Both would write the same files.
  @Test
  void aTransferForAReplicaThatWasClosedGivesWayToThatOfTheNextOne() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST))) {
      String away = fallBehind(cluster);
      CompletableFuture<Thread> first = new CompletableFuture<>();
      AtomicBoolean together = new AtomicBoolean();
      CountDownLatch never = new CountDownLatch(1);
      cluster.sabotage =
          (_, _, _) -> {
            if (first.complete(Thread.currentThread())) {
              never.await();
            }
            together.compareAndSet(false, first.join().isAlive());
          };
      cluster.start(away);
      first.join();
      cluster.replica(away).view().division().close();
      awaitCaughtUp(cluster, away);
      assertThat(together).isFalse();
      assertEqualReplicas(cluster);
    }
  }

  @Test
  void aCheckpointWithoutTheMemtableThatClaimsItsPositionIsCaught() throws Exception {
    try (TestCluster cluster =
        new TestCluster(
            root, TestCluster.Weakness.shortLogs(ForgedCheckpoint::withoutTheMemtable))) {
      String away = fallBehind(cluster);
      cluster.start(away);
      awaitCaughtUp(cluster, away);
      List<StateDigests.Digest> digests = digests(cluster);
      assertThat(digests.stream().distinct()).hasSizeGreaterThan(1);
    }
  }

  /// A leader asks this of each follower whose appender it begins anew. What the follower has in
  /// its log, and not in its tables, stays.
  @Test
  void aHealthyFollowerThatIsAskedToInstallASnapshotGoesOn() throws Exception {
    assertGoesOn(
        TestCluster.Weakness.none(), 10, appender -> appender.getLeaderState().restart(appender));
  }

  /// After many failed calls a leader takes a follower for further behind than its own log reaches.
  @Test
  void aHealthyFollowerThatItsLeaderTakesForFarBehindGoesOn() throws Exception {
    assertGoesOn(
        TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST),
        40,
        appender -> appender.getFollower().setNextIndex(1));
  }

  private void assertGoesOn(TestCluster.Weakness weakness, int values, Consumer<LogAppender> forget)
      throws Exception {
    try (TestCluster cluster = new TestCluster(root, weakness)) {
      String leader = cluster.awaitLeader();
      String follower = TestCluster.othersThan(leader).getFirst();
      Replica replica = cluster.replica(follower);
      fillAll(cluster, leader, "flushed", values);
      cluster.raft(follower).flusher().flush();
      fillAll(cluster, leader, "in the log", values);
      cluster.raft(leader).flusher().flush();
      forget.accept(appender(cluster.replica(leader).view().division(), replica.view().peerId()));
      fillAll(cluster, leader, "after", values);
      awaitCaughtUp(cluster, follower);
      assertThat(cluster.replica(follower)).isSameAs(replica);
      assertEqualReplicas(cluster);
    }
  }

  /// Through Ratis' own classes: from outside it takes minutes of failures.
  private static LogAppender appender(RaftServer.Division leader, String follower)
      throws Exception {
    Object role = open(leader.getClass().getDeclaredField("role")).get(leader);
    Object state = open(role.getClass().getDeclaredMethod("getLeaderStateNonNull")).invoke(role);
    Object appenders = open(state.getClass().getDeclaredMethod("getLogAppenders")).invoke(state);
    return ((Stream<?>) appenders)
        .map(LogAppender.class::cast)
        .filter(appender -> appender.getFollowerId().toString().equals(follower))
        .findFirst()
        .orElseThrow();
  }

  private static <T extends AccessibleObject> T open(T member) {
    member.setAccessible(true);
    return member;
  }

  /// Stops a follower; the others write on, flush, and cut their logs.
  public static String fallBehind(TestCluster cluster) throws Exception {
    String leader = cluster.awaitLeader();
    fill(cluster, leader, "before", 4);
    String away = TestCluster.othersThan(leader).getFirst();
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () -> cluster.replica(away).appliedIndex() >= cluster.replica(leader).appliedIndex());
    long reached = cluster.replica(away).appliedIndex();
    cluster.stop(away);
    String next = cluster.awaitLeader(TestCluster.othersThan(away));
    fill(cluster, next, "after", 72);
    for (String node : TestCluster.othersThan(away)) {
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            cluster.raft(node).flusher().flush();
            return cluster.replica(node).view().division().getRaftLog().getStartIndex()
                > reached + 1;
          });
    }
    // Not flushed by anybody: what a checkpoint must have beside the tables.
    fill(cluster, next, "tail", 3);
    return away;
  }

  public static void fill(TestCluster cluster, String leader, String key, int count)
      throws InterruptedException {
    for (int i = 0; i < count; i++) {
      put(cluster, leader, key, i);
    }
  }

  private static void put(TestCluster cluster, String leader, String key, int i)
      throws InterruptedException {
    // A merge would compress a repetitive value, and leave the tests hardly a transfer to disturb.
    byte[] noise = new byte[(key + i).length() * VALUE_BYTES / 8 * 3 / 4];
    new SplittableRandom((key + i).hashCode()).nextBytes(noise);
    String value = Base64.getEncoder().encodeToString(noise);
    assertThat(cluster.put(leader, key + "-" + i, value, TestCluster.TIMEOUT))
        .isInstanceOf(Outcome.Written.class);
  }

  /// A write needs only one follower. The other would have to fetch a checkpoint if a flush cut a
  /// short log ahead of it.
  static void fillAll(TestCluster cluster, String leader, String key, int count)
      throws InterruptedException {
    for (int i = 0; i < count; i++) {
      put(cluster, leader, key, i);
      long index = cluster.highestAppliedIndex();
      for (String node : NODES) {
        await()
            .pollInterval(Duration.ofMillis(2))
            .atMost(TestCluster.TIMEOUT)
            .until(() ->
                cluster.replica(node).view().division().getRaftLog().getFlushIndex() >= index);
      }
    }
    NODES.forEach(node -> awaitCaughtUp(cluster, node));
  }

  /// The node that was away may be the leader by now.
  public static void awaitCaughtUp(TestCluster cluster, String away) {
    cluster.awaitLeader();
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> {
          Replica replica = cluster.raft(away).replica(TestCluster.SHARD);
          return replica != null
              && replica.problem() == null
              && replica.appliedIndex() >= cluster.highestAppliedIndex();
        });
  }

  private static void assertNothingLeft(TestCluster cluster) throws IOException {
    for (String node : NODES) {
      // The receiver tells the source in the background.
      await()
          .untilAsserted(
              () -> assertThat(cluster.home(node).resolve("checkpoints")).isEmptyDirectory());
      assertThat(cluster.home(node).resolve("transfers/shard-000/arrived")).doesNotExist();
      assertThat(cluster.home(node).resolve("transfers/shard-000/commit")).doesNotExist();
    }
  }

  public static void assertEqualReplicas(TestCluster cluster) throws InterruptedException {
    List<StateDigests.Digest> digests = digests(cluster);
    assertThat(digests).hasSize(3).containsOnly(digests.getFirst());
  }

  private static List<StateDigests.Digest> digests(TestCluster cluster)
      throws InterruptedException {
    long index = cluster.markDigest(NODES);
    List<StateDigests.Digest> digests = new ArrayList<>();
    for (String node : NODES) {
      digests.add(
          Objects.requireNonNull(
              cluster.replica(node).digest(index, Deadline.in(TestCluster.TIMEOUT)), node));
    }
    return digests;
  }
}
