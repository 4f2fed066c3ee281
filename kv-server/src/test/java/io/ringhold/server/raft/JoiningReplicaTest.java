package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.group.Seat;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.Checkpoints;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Something goes wrong while a new replica catches up for its vote, which Ratis calls staging.
@SideBySide
class JoiningReplicaTest {
  private static final String NEW = JoinTest.NEW;
  private static final List<String> FOUR =
      Stream.concat(TestCluster.NAMES.stream(), Stream.of(NEW)).toList();

  @TempDir Path root;

  @Test
  void aReplicaWhoseTablesEndBeforeTheLeadersLogGoesOnFromWhatItHasApplied() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(Checkpoints.Maker.HONEST))) {
      String leader = withACopy(cluster);
      long copied = cluster.replica(NEW).appliedIndex();
      CatchUpTest.fillAll(cluster, leader, "after", 2);
      await().atMost(TestCluster.TIMEOUT).until(() -> cutsBehind(cluster, copied + 1));
      long received = cluster.raft(NEW).transfers().bytesReceived();

      assertThat(giveVote(cluster)).isNull();

      JoinTest.assertEqual(cluster, FOUR);
      assertThat(cluster.raft(NEW).transfers().bytesReceived()).isEqualTo(received);
    }
  }

  @Test
  void aBusyShardGivesUpOnAReplicaThatIsGone() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      withACopy(cluster);
      cluster.stop(NEW);

      assertThat(giveVoteWhileBusy(cluster)).contains("NOPROGRESS");
    }
  }

  /// A replica that is near may get its vote without the sender. Any other is given up first.
  @ParameterizedTest
  @Execution(ExecutionMode.SAME_THREAD) // Ratis keeps one hook for the whole JVM
  @ValueSource(longs = {0, Seat.NEAR})
  void aBusyShardGoesOnWhenTheSenderOfEntriesHasFailed(long behind) throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = withACopy(cluster);
      for (int i = 0; i < behind; i++) {
        var _ = cluster.put(leader, "missed", "", TestCluster.TIMEOUT);
      }
      var group = cluster.replica(NEW).seat().groupId().toByteString();
      var joining = cluster.server(NEW).getId().toByteString();
      var failed = new AtomicBoolean();
      CodeInjectionForTesting.put(
          GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
          (_, _, arguments) -> {
            if (arguments[0] instanceof AppendEntriesRequestProto request
                && request.getServerRequest().getRaftGroupId().getId().equals(group)
                && request.getServerRequest().getReplyId().equals(joining)
                && !failed.getAndSet(true)) {
              throw new IllegalStateException("the entry has been cut from the log");
            }
            return true;
          });
      try {
        await().atMost(TestCluster.TIMEOUT).until(() -> giveVoteWhileBusy(cluster) == null);
        JoinTest.assertEqual(cluster, FOUR);
      } finally {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
      }
      assertThat(failed).isTrue();
    }
  }

  private static String withACopy(TestCluster cluster) throws Exception {
    CatchUpTest.fillAll(cluster, cluster.awaitLeader(), "before", 2);
    cluster.startEmpty(NEW).copyShard(cluster.group(), cluster::awaitLeader);
    return cluster.awaitLeader();
  }

  /// Gives the new replica all that is committed, as a leader would that is deposed before the
  /// change of voters.
  private static void stageOnce(TestCluster cluster, String leader) throws Exception {
    RaftServer.Division from = cluster.replica(leader).seat().division();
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
          .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(to.seat().groupId()));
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
    cluster.raft(leader).flush();
    return cluster.replica(leader).seat().division().getRaftLog().getStartIndex() > index;
  }

  /// @return what was in the way
  private static String giveVote(TestCluster cluster) throws InterruptedException {
    String leader = cluster.awaitLeader();
    return cluster
        .raft(leader)
        .changeVoters(
            TestCluster.SHARD,
            1,
            cluster.replica(leader).seat().voters(),
            FOUR.stream().map(node -> cluster.member("", node)).toList(),
            Deadline.in(TestCluster.TIMEOUT));
  }

  private static String giveVoteWhileBusy(TestCluster cluster) throws Exception {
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
