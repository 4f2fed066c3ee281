package io.ringhold.server.raft.ratis;

import static io.ringhold.server.raft.ratis.FakeLeader.TERM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.ring.Arc;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.replica.ReplicaLifecycle;
import io.ringhold.server.raft.replica.ReplicaState;
import io.ringhold.server.shard.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `node-0` fetches the state of `node-2`. Each hears only the leaders that the test plays.
@Tag("slow")
class FetchedStateTest {
  private static final String NEW = FakeLog.peerId("new");

  private final CompletableFuture<Thread> fetching = new CompletableFuture<>();
  private final CountDownLatch mayEnd = new CountDownLatch(1);
  private TestCluster cluster;
  private FakeLeader leader;

  /// Entries 0 to 2.
  private FakeLog common;

  /// The same, but entry 2 installs tables that `node-0` has not got. `node-2` is spared that
  /// entry: only the position of its state matters.
  private FakeLog restored;

  @BeforeEach
  void start(@TempDir Path root) throws IOException {
    cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of());
    TestCluster.NAMES.forEach(cluster::founders);
    cluster.firewall().isolate("node-0");
    cluster.checkpointsPassCuts = true;
    cluster.sabotage =
        (_, _, _) -> {
          fetching.complete(Thread.currentThread());
          mayEnd.await();
        };
    cluster.start("node-0");
    cluster.start("node-2");
    leader = new FakeLeader(cluster, "node-0");
    common = FakeLog.founded(cluster).upTo(2);
    restored =
        FakeLog.founded(cluster)
            .command(new Command.Reserve(Arc.ALL, 0))
            .command(new Command.Install(Arc.ALL, 1));
  }

  @AfterEach
  void stop() throws IOException {
    leader.close();
    cluster.close();
  }

  @Test
  void theEntriesBehindTheStateDoNotBringTheFoundersBack() throws Exception {
    FakeLog log = common.voters("new").upTo(20);
    giveToSource(log);
    leader.replicate(log, 0, 2, 2);
    FakeLog later = log.upTo(29).nextTerm("new");

    try (var next = new FakeLeader(cluster, "node-0", TERM + 1)) {
      next.sendNotice(later, 15);
      endFetch();
      next.replicate(later, 21, 25, 25);
    }

    assertThat(view().voters()).contains(NEW);
  }

  @Test
  void theLogIsNotDiscardedBeforeTheVotersAreStored() throws Exception {
    FakeLog log = common.voters("new").upTo(20);
    giveToSource(log);
    leader.replicate(log, 0, 2, -1);

    StoredVotersTest.failWritesOfRatis(cluster);
    leader.sendNotice(log, 15);
    endFetch();

    awaitState(20);
    assertThat(view().voters()).contains(NEW);
  }

  @Test
  void aStateOfALaterTermThanTheNoticeWaitsForTheVotersOfThatTerm() throws Exception {
    FakeLog log = common.upTo(9);
    FakeLog later = log.nextTerm("node-1").voters("new").upTo(20);
    giveToSource(later);
    leader.replicate(log, 0, 2, 2);

    leader.sendNotice(log, 8);
    endFetch();
    assertNoNewStateWithOldVoters();

    try (var next = new FakeLeader(cluster, "node-0", TERM + 1)) {
      next.sendNotice(later, 15);
    }
    awaitState(20);
    assertThat(view().voters()).contains(NEW);
  }

  @Test
  void aStateWaitsForANoticeThatWasLost() throws Exception {
    FakeLog log = common.upTo(9);
    FakeLog later = log.voters("new").upTo(20);
    giveToSource(later);
    leader.replicate(log, 0, 2, 2);

    leader.sendNotice(log, 8);
    endFetch();
    assertNoNewStateWithOldVoters();

    await()
        .atMost(TestCluster.TIMEOUT)
        .ignoreExceptions() // the first notice after a failed fetch only reports the failure
        .until(() -> {
          leader.sendNotice(later, 8);
          return cluster.replica("node-0").appliedIndex() == 20;
        });
    awaitState(20);
    assertThat(view().voters()).contains(NEW);
  }

  @Test
  void aReplicaWithoutTheUploadDoesNotSkipAChangeOfVoters() throws Exception {
    giveToSource(common.voters("new").upTo(20));
    FakeLog log = restored.voters("new").upTo(20);

    leader.replicate(log, 0, 2, 2);
    endFetch();
    assertNoNewStateWithOldVoters();

    leader.replicate(log, 3, 20, 20);
    awaitState(20);
    assertThat(view().voters()).contains(NEW);
  }

  /// The new leader's entries replace more of the old one's, so the log does not grow.
  @Test
  void aReplicaWithoutTheUploadKeepsWhatItConfirmsRightBeforeItCloses() throws Exception {
    giveToSource(common.nextTerm("node-1").upTo(5));
    leader.replicate(restored.upTo(20), 0, 20, 2);
    Thread fetch = awaitFetch();

    try (var next = new FakeLeader(cluster, "node-0", TERM + 1)) {
      // Nobody closes the replica without this lock.
      synchronized (cluster.raft("node-0").local(cluster.group())) {
        mayEnd.countDown();
        await().atMost(TestCluster.TIMEOUT).until(() -> !fetch.isAlive() || isAboutToClose(fetch));
        next.replicate(restored.nextTerm("node-1").upTo(8), 3, 8, 5);
      }
    }

    awaitState(5);
    assertThat(RaftMemberView.lastEntry(view().division()))
        .isEqualTo(TermIndex.valueOf(TERM + 1, 8));
  }

  private static boolean isAboutToClose(Thread fetch) {
    return Stream.of(fetch.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(ReplicaLifecycle.class.getName()));
  }

  /// A leader that takes it for far behind sends no entries, though its log reaches back.
  @Test
  void aReplicaWithoutTheUploadThatGetsOnlyNoticesGoesOn() throws Exception {
    giveToSource(common.upTo(20));
    leader.replicate(restored, 0, 2, 2);
    endFetch();

    await()
        .atMost(TestCluster.TIMEOUT)
        .ignoreExceptions() // a notice is refused while the replica is opened again
        .until(() -> {
          leader.sendNotice(restored, 2);
          return cluster.replica("node-0").appliedIndex() == 20;
        });
  }

  private void giveToSource(FakeLog log) throws InterruptedException {
    int last = log.entries().size() - 1;
    try (var its = new FakeLeader(cluster, "node-2", log.term())) {
      its.replicate(log, 0, last, last);
    }
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> cluster.replica("node-2").appliedIndex() == last);
  }

  private Thread awaitFetch() throws Exception {
    return fetching.get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /// Returns when the first state that was fetched is installed and open, or given up.
  private void endFetch() throws Exception {
    mayEnd.countDown();
    assertThat(awaitFetch().join(TestCluster.TIMEOUT)).isTrue();
  }

  private void awaitState(long index) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .ignoreExceptions() // a replica that is opened again is missing for a moment
        .until(() ->
            cluster.replica("node-0").appliedIndex() >= index
                && cluster.raft("node-0").state(TestCluster.SHARD) instanceof ReplicaState.Open);
  }

  /// With such a state it could win an election among the old voters.
  private void assertNoNewStateWithOldVoters() {
    if (cluster.replica("node-0").appliedIndex() > 2) {
      assertThat(view().voters()).contains(NEW);
    }
  }

  private RaftMemberView view() {
    return cluster.replica("node-0").view();
  }
}
