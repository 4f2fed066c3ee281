package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LogCacheEvictorTest {
  private static final int ENTRIES = 40;

  /// The follower applies nothing at first, because its leader commits nothing.
  @Test
  void entriesThatWaitToBeAppliedLeaveTheHeapAndAreAppliedLater(@TempDir Path root)
      throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var leader = new FakeLeader(cluster, "node-0")) {
      FakeLog log = FakeLog.founded(cluster);
      Bytes value = Bytes.wrap(new byte[400_000]);
      for (int i = 0; i < ENTRIES; i++) {
        var put = new Operation.Put(Bytes.utf8("key-" + i), value, new Condition.None());
        log = log.command(new Command.Write(null, List.of(put)));
      }
      for (int first = 0; first < ENTRIES; first += 8) {
        leader.replicate(log, first, first + 7, 0);
      }
      Replica replica = cluster.replica("node-0");
      RaftServer.Division group = replica.view().division();

      await()
          .untilAsserted(() -> {
            assertThat(LogCacheEvictor.contexts(group)).isEmpty();
            assertThat(LogCacheEvictor.cachedSegments(group.getRaftLog())).isLessThanOrEqualTo(2);
          });

      leader.replicate(log, ENTRIES, ENTRIES, ENTRIES);
      await().until(() -> replica.appliedIndex() == ENTRIES);
      assertThat(replica.lastVersion()).isEqualTo(ENTRIES);
    }
  }
}
