package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.group.ReplicaReport;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.CheckpointProvider;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Something goes wrong while a new replica catches up for its vote, which Ratis calls staging.
@SideBySide
class JoiningReplicaTest {
  private static final String NEW = JoinTest.NEW;
  private static final String SENDING = "the code that Ratis runs before it sends";
  private static final List<String> FOUR =
      Stream.concat(TestCluster.NAMES.stream(), Stream.of(NEW)).toList();

  @TempDir Path root;

  @Test
  void aReplicaWhoseTablesEndBeforeTheLeadersLogGoesOnFromWhatItHasApplied() throws Exception {
    try (TestCluster cluster = withShortLogs()) {
      leaveTablesBehind(cluster);
      long received = cluster.raft(NEW).transfers().bytesReceived();

      await().atMost(TestCluster.TIMEOUT).until(() -> giveVote(cluster) == null);

      JoinTest.assertEqual(cluster, FOUR);
      assertThat(cluster.raft(NEW).transfers().bytesReceived()).isEqualTo(received);
    }
  }

  @Test
  void aLeaderThatIsStuckDoesNotWaitForAReplicaWithoutRoom() throws Exception {
    try (TestCluster cluster = withShortLogs()) {
      String leader = waitingForAReplicaWithoutRoom(cluster);

      cluster.stuck.add(leader);

      assertThat(cluster.awaitLeader(TestCluster.othersThan(leader))).isNotEqualTo(leader);
    }
  }

  @Test
  @ResourceLock(SENDING)
  void aBusyLeaderHandsOverWithoutAnElectionTimeout() throws Exception {
    try (TestCluster cluster = withShortLogs()) {
      String name = waitingForAReplicaWithoutRoom(cluster);
      Replica leader = cluster.replica(name);
      long term = leader.term();
      var underWay = new CompletableFuture<Void>();
      Consumer<AppendEntriesRequestProto> slowly =
          request -> {
            if (request.getEntriesCount() > 0) {
              underWay.complete(null);
              new CompletableFuture<>().completeOnTimeout(true, 200, TimeUnit.MILLISECONDS).join();
              // Once its leader has stepped down, an appender sends nothing.
              if (!leader.leads()) {
                throw new IllegalStateException("stopped");
              }
            }
          };

      try (var _ = beforeEachAppend(cluster, slowly)) {
        var _ = Caller.of(() -> cluster.put(name, "busy", "", TestCluster.TIMEOUT));
        underWay.get();
        cluster.raft(name).giveLeadershipsAway();
      }

      assertThat(TestCluster.othersThan(name))
          .map(other -> cluster.replica(other).stats().report())
          .anyMatch(other -> other.role() == ReplicaReport.Role.CANDIDATE || other.term() > term);
    }
  }

  @Test
  void aBusyShardGivesUpOnAReplicaThatIsGone() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      withACopy(cluster);
      cluster.stop(NEW);

      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(() ->
              assertThat(giveVoteWhileBusy(cluster))
                  .isEqualTo("the new replica does not answer its leader"));
    }
  }

  @Test
  @ResourceLock(SENDING)
  void aLeaderWhoseAppenderFailsMakesWayForANewTerm() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      long term = cluster.replica(withACopy(cluster)).term();
      var joining = cluster.server(NEW).getId().toByteString();
      var failed = new AtomicBoolean();
      Consumer<AppendEntriesRequestProto> failsOnce =
          request -> {
            if (request.getServerRequest().getReplyId().equals(joining)
                && !failed.getAndSet(true)) {
              throw new IllegalStateException("the entry has been cut from the log");
            }
          };

      try (var _ = beforeEachAppend(cluster, failsOnce)) {
        await().atMost(TestCluster.TIMEOUT).until(() -> giveVoteWhileBusy(cluster) == null);
        JoinTest.assertEqual(cluster, FOUR);
      }
      assertThat(cluster.replica(NEW).term()).isGreaterThan(term);
      assertThat(cluster.replica(NEW).view().division().getInfo().getLifeCycleState())
          .isEqualTo(LifeCycle.State.RUNNING);
    }
  }

  private static Closeable beforeEachAppend(
      TestCluster cluster, Consumer<AppendEntriesRequestProto> action) {
    var group = cluster.replica(NEW).view().groupId().toByteString();
    CodeInjectionForTesting.put(
        GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
        (_, _, arguments) -> {
          if (arguments[0] instanceof AppendEntriesRequestProto request
              && request.getServerRequest().getRaftGroupId().getId().equals(group)) {
            action.accept(request);
          }
          return true;
        });
    return () -> CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
  }

  private static String waitingForAReplicaWithoutRoom(TestCluster cluster) throws Exception {
    leaveTablesBehind(cluster);
    cluster.fullDisks.add(NEW);
    return await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () -> {
              var _ = giveVote(cluster, Duration.ofSeconds(1));
              return cluster.awaitLeader();
            },
            node -> cluster.replica(node).view().followers().size() == 3);
  }

  private TestCluster withShortLogs() throws IOException {
    return new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST));
  }

  /// The leader's log then begins behind the new replica's tables, and before what it has applied.
  private static void leaveTablesBehind(TestCluster cluster) throws Exception {
    String leader = withACopy(cluster);
    long copied = cluster.replica(NEW).appliedIndex();
    CatchUpTest.fillAll(cluster, leader, "after", 2);
    await().atMost(TestCluster.TIMEOUT).until(() -> cutsBehind(cluster, copied + 1));
  }

  private static String withACopy(TestCluster cluster) throws Exception {
    CatchUpTest.fillAll(cluster, cluster.awaitLeader(), "before", 2);
    cluster.startEmpty(NEW).copyShard(cluster.group(), cluster::awaitLeader);
    return cluster.awaitLeader();
  }

  /// Gives the new replica all that is committed, as a leader would that is deposed before the
  /// change of voters.
  private static void stageOnce(TestCluster cluster, String leader) throws Exception {
    RaftServer.Division from = cluster.replica(leader).view().division();
    Replica to = cluster.replica(NEW);
    RaftLog log = from.getRaftLog();
    long committed = log.getLastCommittedIndex();
    for (long index = to.appliedIndex() + 1; index <= committed; index++) {
      var request =
          AppendEntriesRequestProto.newBuilder()
              .setInitializing(true)
              .setLeaderTerm(from.getInfo().getCurrentTerm())
              .setLeaderCommit(index)
              .setPreviousLog(log.getTermIndex(index - 1).toProto())
              .addEntries(log.get(index));
      request
          .getServerRequestBuilder()
          .setRequestorId(from.getId().toByteString())
          .setReplyId(cluster.server(NEW).getId().toByteString())
          .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(to.view().groupId()));
      assertThat(cluster.server(NEW).appendEntries(request.build()).getResult())
          .isEqualTo(AppendResult.SUCCESS);
    }
    await().atMost(TestCluster.TIMEOUT).until(() -> to.appliedIndex() == committed);
  }

  /// A log is cut in whole segments. So the leadership is passed on first: a term begins a segment.
  private static boolean cutsBehind(TestCluster cluster, long index) throws Exception {
    cluster.raft(cluster.awaitLeader()).giveLeadershipsAway();
    String leader = cluster.awaitLeader();
    stageOnce(cluster, leader);
    // The log is held for a minute after a copy.
    cluster.clockAhead = Duration.ofMinutes(2);
    cluster.raft(leader).flusher().flush();
    return cluster.replica(leader).view().division().getRaftLog().getStartIndex() > index;
  }

  /// @return what was in the way
  private static @Nullable String giveVote(TestCluster cluster) throws InterruptedException {
    return giveVote(cluster, TestCluster.TIMEOUT);
  }

  private static @Nullable String giveVote(TestCluster cluster, Duration within)
      throws InterruptedException {
    String leader = cluster.awaitLeader();
    return cluster
        .raft(leader)
        .admin()
        .changeVoters(
            TestCluster.SHARD,
            1,
            cluster.replica(leader).view().voters(),
            FOUR.stream().map(node -> cluster.member("", node)).toList(),
            Deadline.in(within));
  }

  private static @Nullable String giveVoteWhileBusy(TestCluster cluster) throws Exception {
    String leader = cluster.awaitLeader();
    var over = new CompletableFuture<Void>();
    Thread writer =
        Thread.startVirtualThread(() ->
            await()
                .forever()
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                  var _ = cluster.put(leader, "busy", "", TestCluster.TIMEOUT);
                  return over.isDone();
                }));
    try {
      return giveVote(cluster);
    } finally {
      over.complete(null);
      writer.join();
    }
  }
}
