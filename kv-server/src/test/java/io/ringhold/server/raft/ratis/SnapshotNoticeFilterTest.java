package io.ringhold.server.raft.ratis;

import static io.ringhold.server.raft.ratis.FakeLeader.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.RaftMemberView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SnapshotNoticeFilterTest {
  @Test
  void aLateNoticeDoesNotBringOldVotersBack(@TempDir Path root) throws Exception {
    try (TestCluster cluster =
            new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var leader = new FakeLeader(cluster, "node-0")) {
      RaftMemberView seat = cluster.replica("node-0").view();
      leader.append(0, 5);
      assertThat(leader.confirmed()).isEqualTo(5);
      leader.send(leader.notice(0, 5, "new"));
      assertThat(seat.voters()).contains("new");

      leader.send(leader.notice(1, 9, "old"));
      assertThat(seat.voters()).as("after one of a deposed leader").contains("new");
      leader.send(leader.notice(0, 2, "old"));
      assertThat(seat.voters()).as("after one that was overtaken").contains("new");

      cluster.server("node-0").installSnapshot(leader.notice(1, 2, "old"));
      assertThat(seat.voters()).as("control: given straight to Ratis").contains("old");
    }
  }

  @Test
  void theVotersOfANoticeDoNotOutliveNewerOnesInTheLog(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var deposed = new FakeLeader(cluster, "node-0", TERM);
        var next = new FakeLeader(cluster, "node-0", TERM + 1)) {
      FakeLog common = FakeLog.founded(cluster).upTo(5);
      deposed.replicate(common, 0, 5, 0);
      deposed.sendNotice(common.upTo(8).voters("lost"), 0);
      next.replicate(common.nextTerm("new"), 6, 6, 0);

      cluster.stop("node-0");
      cluster.start("node-0");

      assertThat(cluster.replica("node-0").view().voters()).contains(FakeLog.peerId("new"));
    }
  }

  @Test
  void theVotersOutliveANoticeThatEmptiesTheirFile(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var leader = new FakeLeader(cluster, "node-0", TERM)) {
      FakeLog changed = FakeLog.founded(cluster).upTo(5).voters("new");
      leader.sendNotice(changed, 0);
      leader.sendNotice(changed, 0);
      Path file =
          VotersFile.of(cluster.replica("node-0").view().division())
              .directory()
              .resolve(VotersFile.NAME);

      cluster.stop("node-0");
      // What Ratis leaves of the last write on a full disk.
      Files.delete(file);
      Files.createFile(file);
      cluster.start("node-0");

      assertThat(cluster.replica("node-0").view().voters()).contains(FakeLog.peerId("new"));
    }
  }

  @Test
  void aReplicaOpensWhoseLogHasOtherVotersAtTheIndexOfANotice(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var deposed = new FakeLeader(cluster, "node-0", TERM);
        var next = new FakeLeader(cluster, "node-0", TERM + 1)) {
      FakeLog common = FakeLog.founded(cluster).upTo(5);
      deposed.replicate(common.voters("lost"), 0, 6, 0);
      next.sendNotice(common.nextTerm("node-1"), 0);

      cluster.stop("node-0");
      cluster.start("node-0");

      assertThat(cluster.raft("node-0").locals().quarantined()).isEmpty();
    }
  }
}
