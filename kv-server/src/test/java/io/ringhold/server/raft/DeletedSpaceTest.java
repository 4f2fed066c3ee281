package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class DeletedSpaceTest {
  @TempDir private Path root;

  @Test
  void itComesBackOnEveryReplicaThoughNobodyWritesAnyMore() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      byte[] value = new byte[1 << 20];
      new Random(1).nextBytes(value);
      write(cluster, new Operation.Put(Bytes.utf8("k"), Bytes.wrap(value), new Condition.None()));
      for (String node : TestCluster.NAMES) {
        await()
            .atMost(TestCluster.TIMEOUT)
            .untilAsserted(() -> {
              cluster.raft(node).flush();
              assertThat(cluster.replica(node).bytes().orElseThrow()).isGreaterThan(value.length);
            });
      }

      write(cluster, new Operation.Delete(Bytes.utf8("k"), new Condition.None()));

      for (String node : TestCluster.NAMES) {
        await()
            .atMost(TestCluster.TIMEOUT)
            .untilAsserted(() -> assertThat(cluster.replica(node).bytes()).hasValue(0));
      }
    }
  }

  private static void write(TestCluster cluster, Operation operation) {
    var write = new Command.Write(null, List.of(operation));
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() ->
            cluster.replica(cluster.awaitLeader()).write(write, Deadline.in(TestCluster.TIMEOUT))
                instanceof Outcome.Written);
  }
}
