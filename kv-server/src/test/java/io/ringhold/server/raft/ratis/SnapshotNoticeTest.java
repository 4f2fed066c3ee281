package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.Seat;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotNoticeTest {
  @Test
  void aLateNoticeDoesNotBringOldVotersBack(@TempDir Path root) throws Exception {
    try (TestCluster cluster =
            new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var leader = new FakeLeader(cluster, "node-0")) {
      Seat seat = cluster.replica("node-0").seat();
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
}
