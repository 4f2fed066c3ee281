package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LogWriterWakerTest {
  @Test
  void wakingItLeavesTheLogAsItIs(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"))) {
      FakeLog entries = FakeLog.founded(cluster).upTo(9);
      try (var leader = new FakeLeader(cluster, "node-0")) {
        leader.replicate(entries, 0, 5, 0);
        new LogWriterWaker((RaftLogBase) log(cluster)).wake();
        leader.replicate(entries, 6, 9, 0);
      }
      cluster.stop("node-0");
      cluster.start("node-0");

      assertThat(List.of(log(cluster).getStartIndex(), log(cluster).getFlushIndex()))
          .containsExactly(0L, 9L);
    }
  }

  private static RaftLog log(TestCluster cluster) throws Exception {
    return cluster.replica("node-0").view().division().getRaftLog();
  }
}
