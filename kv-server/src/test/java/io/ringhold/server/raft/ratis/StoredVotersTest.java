package io.ringhold.server.raft.ratis;

import static io.ringhold.server.raft.ratis.FakeLeader.TERM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.transfer.CheckpointProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StoredVotersTest {
  @Test
  void theLogIsNotCutBeforeTheVotersAreStored(@TempDir Path root) throws Exception {
    var shortLogs =
        new TestCluster.Weakness(
            UnaryOperator.identity(), false, true, CheckpointProvider.Maker.HONEST, 0);
    try (var cluster = new TestCluster(root, shortLogs, List.of("node-0"));
        var leader = new FakeLeader(cluster, "node-0", TERM + 1)) {
      FakeLog changed = FakeLog.founded(cluster).voters("new");
      // Another term begins another file of the log, so that the first one can go.
      FakeLog log = new FakeLog(changed.address(), TERM + 1, changed.entries()).upTo(5);
      failWritesOfRatis(cluster);
      leader.replicate(log, 0, 5, 5);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            cluster.raft("node-0").flusher().flush();
            return cluster.replica("node-0").view().division().getRaftLog().getStartIndex() > 1;
          });

      cluster.stop("node-0");
      cluster.start("node-0");

      assertThat(cluster.replica("node-0").view().voters()).contains(FakeLog.peerId("new"));
    }
  }

  /// Ratis cannot store the voters of `node-0` any more, as on a full disk.
  static void failWritesOfRatis(TestCluster cluster) throws IOException {
    Path log = cluster.home("node-0").resolve("raft").resolve(cluster.group().id().toString());
    Files.createDirectory(log.resolve("current/raft-meta.conf.tmp"));
  }
}
