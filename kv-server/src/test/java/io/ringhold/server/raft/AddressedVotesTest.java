package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.shard.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A disk votes for itself alone, whoever else is thought to be at its address.
@SideBySide
class AddressedVotesTest {
  @TempDir Path root;

  /// As after `kv node replace`: the new disk has the node's name and address, and holds a copy
  /// before it has a vote. One of the others fails just then.
  @Test
  void aNewDiskDoesNotConfirmWritesForTheOneThatIsLost() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      cluster.awaitFirstEntries();
      assertThat(cluster.put(leader, "key", "value", TestCluster.TIMEOUT))
          .isInstanceOf(Outcome.Written.class);
      String lost = TestCluster.othersThan(leader).getFirst();
      cluster.stop(lost);
      WipedDiskTest.wipe(cluster.home(lost));
      RaftNode replaced = cluster.startEmpty(lost, "another-disk");
      replaced.copyShard(cluster.group(), () -> leader);
      cluster.stop(TestCluster.othersThan(leader).getLast());
      assertThat(cluster.put(leader, "key", "on one disk of three", Duration.ofSeconds(5)))
          .isNotInstanceOf(Outcome.Written.class);
    }
  }
}
