package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica has the entries 3 to 5, which were never committed. The next leader has replaced them,
/// and has moved the vote of `node-1` to `node-3`.
@Tag("slow")
class TruncatedVotersRepairTest {
  @Test
  void aReplicaWhoseTailIsReplacedKnowsTheVotersOfTheNewEntries(@TempDir Path root)
      throws Exception {
    assertThat(votersAfterTheAppend(root, true))
        .contains(FakeLog.peerId("node-3"))
        .doesNotContain(FakeLog.peerId("node-1"));
  }

  @Test
  void ratisAloneGoesBackToTheOldVoters(@TempDir Path root) throws Exception {
    assertThat(votersAfterTheAppend(root, false)).contains(FakeLog.peerId("node-1"));
  }

  private static List<String> votersAfterTheAppend(Path root, boolean isGuarded) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var deposed = new FakeLeader(cluster, "node-0");
        var next = new FakeLeader(cluster, "node-0", FakeLeader.TERM + 1)) {
      FakeLog committed = FakeLog.founded(cluster).upTo(2);
      deposed.replicate(committed.upTo(5), 0, 5, 2);
      FakeLog moved = committed.nextTerm("node-1").voters("node-3").upTo(7);
      if (isGuarded) {
        next.replicate(moved, 3, 7, 7);
      } else {
        AppendEntriesRequestProto request = next.request(moved, 3, 7, 7);
        cluster.server("node-0").appendEntriesAsync(request).join();
      }
      return cluster.replica("node-0").view().voters();
    }
  }
}
