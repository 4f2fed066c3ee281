package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.SideBySide;
import io.ringhold.server.raft.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica votes in term 1001. Then its own election thread, which was descheduled, stores what
/// it had read before.
@SideBySide
class MonotonicVoteFileTest {
  private static final String VOTER = "node-0";

  @TempDir Path root;

  @Test
  void aLateWriteOfTheElectionThreadFreesNoVote() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of(VOTER))) {
      assertThat(votesFor(cluster, "node-1")).isTrue();
      cluster
          .replica(VOTER)
          .view()
          .division()
          .getRaftLog()
          .persistMetadata(
              RaftStorageMetadata.valueOf(FakeLeader.TERM, cluster.server(VOTER).getId()));
      cluster.stop(VOTER);
      cluster.start(VOTER);

      assertThat(votesFor(cluster, "node-2")).isFalse();
    }
  }

  @Test
  void aLateWriteThatReachesTheFileIsCaughtFreeingTheVote() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of(VOTER))) {
      assertThat(votesFor(cluster, "node-1")).isTrue();
      cluster.stop(VOTER);
      Path log = cluster.home(VOTER).resolve("raft/" + cluster.group().id());
      Files.writeString(log.resolve("current/raft-meta"), "term=1000\nvotedFor=\n");
      cluster.start(VOTER);

      assertThat(votesFor(cluster, "node-2")).isTrue();
    }
  }

  /// Ratis raises its term in memory first. Here the write fails; the election thread's may be
  /// late.
  @Test
  void entriesAreConfirmedOnlyInATermThatIsStored() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of(VOTER))) {
      Path files = cluster.home(VOTER).resolve("raft/" + cluster.group().id() + "/current");
      Path obstacle = Files.createDirectory(files.resolve("raft-meta.tmp"));
      assertThat(votesFor(cluster, "node-1")).isFalse();
      Files.delete(obstacle);

      try (var leader = new FakeLeader(cluster, VOTER, FakeLeader.TERM + 1)) {
        leader.append(0, 0);
        assertThat(leader.confirmed()).isZero();
      }

      assertThat(files.resolve("raft-meta")).content().contains("term=1001");
    }
  }

  private static boolean votesFor(TestCluster cluster, String candidate) {
    try (var peer = new FakeLeader(cluster, VOTER)) {
      var request = peer.candidacy(0).toBuilder();
      request
          .getServerRequestBuilder()
          .setRequestorId(ByteString.copyFromUtf8(FakeLog.peerId(candidate)));
      return peer.isGranted(request.build());
    }
  }
}
