package io.ringhold.server.raft.ratis;

import static io.ringhold.server.raft.ratis.FakeLeader.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.CatchUpTest;
import io.ringhold.server.raft.SideBySide;
import io.ringhold.server.raft.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class AppenderTest {
  /// At one entry a second, the search for the last common one would outlast the test's timeout.
  private static final int DIVERGED = 200;

  private static final int VALUES_FOR_SEVERAL_REQUESTS = 32;

  @Test
  void aFollowerThatReturnsWithADivergedLogCatchesUp(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of())) {
      writeLog(cluster, "node-0", TERM);
      writeLog(cluster, "node-1", TERM + 1);
      writeLog(cluster, "node-2", TERM + 1);
      cluster.start("node-1");
      cluster.start("node-2");
      String leader = cluster.awaitLeader(TestCluster.othersThan("node-0"));
      CatchUpTest.fill(cluster, leader, "backlog", VALUES_FOR_SEVERAL_REQUESTS);

      cluster.start("node-0");

      CatchUpTest.awaitCaughtUp(cluster, "node-0");
      var log = cluster.replica("node-0").seat().division().getRaftLog();
      assertThat(log.getTermIndex(DIVERGED).getTerm()).isEqualTo(TERM + 1);
    }
  }

  /// Only entry 0 is the same in all terms.
  private static void writeLog(TestCluster cluster, String node, long term) throws Exception {
    cluster.start(node);
    FakeLog common = new FakeLog("", TERM, List.of()).upTo(0);
    try (var leader = new FakeLeader(cluster, node, term)) {
      leader.replicate(new FakeLog("", term, common.entries()).upTo(DIVERGED), 0, DIVERGED, 0);
    }
    cluster.stop(node);
  }
}
