package io.ringhold.server.raft.ratis;

import static io.ringhold.server.raft.ratis.FakeLeader.TERM;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.CatchUpTest;
import io.ringhold.server.raft.SideBySide;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SideBySide
class AppenderTest {
  /// At one entry a second, the first search would outlast the timeout. In the second, the missing
  /// entries need several requests.
  @ParameterizedTest
  @CsvSource({"200, 0", "20, 32"})
  void aFollowerThatReturnsWithADivergedLogCatchesUp(
      int diverged, int largeValues, @TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of())) {
      writeLog(cluster, "node-0", TERM, diverged);
      writeLog(cluster, "node-1", TERM + 1, diverged);
      writeLog(cluster, "node-2", TERM + 1, diverged);
      cluster.start("node-1");
      cluster.start("node-2");
      String leader = cluster.awaitLeader(TestCluster.othersThan("node-0"));
      CatchUpTest.fill(cluster, leader, "backlog", largeValues);

      cluster.start("node-0");

      CatchUpTest.awaitCaughtUp(cluster, "node-0");
      CatchUpTest.assertEqualReplicas(cluster);
    }
  }

  /// Only entry 0 is the same in all terms. The others are puts, so an entry that is not replaced
  /// shows in the state.
  private static void writeLog(TestCluster cluster, String node, long term, int diverged)
      throws Exception {
    cluster.start(node);
    var log = new FakeLog("", term, new FakeLog("", TERM, List.of()).upTo(0).entries());
    for (int index = 1; index <= diverged; index++) {
      var put =
          new Operation.Put(
              Bytes.utf8("key-" + index), Bytes.utf8("term-" + term), new Condition.None());
      log = log.command(new Command.Write(null, List.of(put)));
    }
    try (var leader = new FakeLeader(cluster, node, term)) {
      leader.replicate(log, 0, diverged, 0);
    }
    cluster.stop(node);
  }
}
