package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.CatchUpTest;
import io.ringhold.server.raft.SideBySide;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.RaftMemberView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class JoinPointTest {
  private static final String COPY = "node-0";

  /// The disk has been a voter. Its new copy may be older than the entries that it confirmed then,
  /// and a candidate that missed these entries and the removal still counts its vote.
  @Test
  void aNewCopyVotesOnlyWhenItsLogHoldsAllThatItsDiskMayHaveConfirmed(@TempDir Path root)
      throws Exception {
    try (var cluster =
        new TestCluster(root, TestCluster.Weakness.none(), TestCluster.othersThan(COPY))) {
      TermIndex copied = removeAndCopyAgain(cluster);
      long joinPoint = copied.getIndex() + 1;
      try (var leader = new FakeLeader(cluster, COPY)) {
        var candidacy = leader.candidacy(joinPoint + 1);
        assertThat(leader.isGranted(candidacy)).as("before any leader adds it").isFalse();

        var notice = leader.notice(0, joinPoint, FakeLog.peerId("node-1")).toBuilder();
        var voters = notice.getLastRaftConfigurationLogEntryProtoBuilder();
        voters.getConfigurationEntryBuilder().removePeers(0);
        leader.send(notice.build());
        assertThat(leader.isGranted(candidacy)).as("before it has caught up").isFalse();

        cluster
            .server(COPY)
            .appendEntries(
                AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(notice.getServerRequest())
                    .setInitializing(true)
                    .setLeaderTerm(FakeLeader.TERM)
                    .setPreviousLog(copied.toProto())
                    .addEntries(voters.setTerm(FakeLeader.TERM))
                    .build());
        assertThat(leader.isGranted(leader.candidacy(joinPoint - 1)))
            .as("for a candidate that is behind")
            .isFalse();
        assertThat(leader.isGranted(candidacy)).as("control: it has caught up").isTrue();
      }

      cluster.raft(COPY).local(cluster.group()).drop();
      Path log = cluster.home(COPY).resolve("raft-parked/" + cluster.group().id() + "/current");
      assertThat(log.toFile().list()).as("what the next copy finds").containsExactly("raft-meta");
    }
  }

  /// While it catches up, an old copy passes entries from the time when its disk was a voter.
  @Test
  void aNewCopyDoesNotVoteByTheVotersOfItsPast(@TempDir Path root) throws Exception {
    try (var cluster =
        new TestCluster(root, TestCluster.Weakness.none(), TestCluster.othersThan(COPY))) {
      TermIndex copied = removeAndCopyAgain(cluster);
      long past = copied.getIndex() + 1;
      try (var leader = new FakeLeader(cluster, COPY)) {
        var notice = leader.notice(0, past + 10, FakeLog.peerId("node-1")).toBuilder();
        var pastVoters = notice.getLastRaftConfigurationLogEntryProto().toBuilder();
        notice
            .getLastRaftConfigurationLogEntryProtoBuilder()
            .getConfigurationEntryBuilder()
            .removePeers(0);
        leader.send(notice.build());
        cluster
            .server(COPY)
            .appendEntries(
                AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(notice.getServerRequest())
                    .setInitializing(true)
                    .setLeaderTerm(FakeLeader.TERM)
                    .setPreviousLog(copied.toProto())
                    .addEntries(pastVoters.setTerm(FakeLeader.TERM).setIndex(past))
                    .build());
      }
      cluster.stop(COPY);
      cluster.startEmpty(COPY).addShard(cluster.group());

      try (var rival = new FakeLeader(cluster, COPY)) {
        assertThat(rival.isGranted(rival.candidacy(past))).isFalse();

        Files.delete(
            cluster.home(COPY).resolve("raft/" + cluster.group().id() + "/current/join-point"));
        assertThat(rival.isGranted(rival.candidacy(past))).as("control: no join point").isTrue();
      }
    }
  }

  private static TermIndex removeAndCopyAgain(TestCluster cluster) throws Exception {
    List<String> others = TestCluster.othersThan(COPY);
    String leader = cluster.awaitLeader();
    cluster.start(COPY);
    CatchUpTest.fill(cluster, leader, "before", 1);
    cluster.vote(leader, others);
    cluster.raft(COPY).local(cluster.group()).drop();
    cluster.raft(COPY).copyShard(cluster.group(), () -> leader);
    return Objects.requireNonNull(
        RaftMemberView.lastEntry(cluster.replica(COPY).view().division()));
  }
}
