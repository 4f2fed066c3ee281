package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.transfer.CheckpointProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica is far behind, and two copies of other shards take all the turns of its node.
@SideBySide
class QueuedFetchTest {
  @Test
  void aReplicaThatItsMajorityNeedsWaitsForNeitherATurnNorTheSpeedLimit(@TempDir Path root)
      throws Exception {
    try (var cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST))) {
      String away = CatchUpTest.fallBehind(cluster);
      var end = new CountDownLatch(1);
      try {
        takeAllTurns(cluster, cluster.startEmpty(away), end);
        // At this speed the state would take three minutes.
        cluster.bytesPerSecond = 100_000;
        cluster.raft(away).addShard(cluster.founders(away));
        await().atMost(TestCluster.TIMEOUT).until(() -> cluster.replica(away).leader() != null);

        cluster.stop(cluster.awaitLeader());

        await()
            .atMost(TestCluster.TIMEOUT)
            .untilAsserted(() ->
                assertThat(
                        cluster.put(cluster.awaitLeader(), "key", "value", Duration.ofSeconds(5)))
                    .isInstanceOf(Outcome.Written.class));
      } finally {
        end.countDown();
      }
    }
  }

  private static void takeAllTurns(TestCluster cluster, RaftNode taker, CountDownLatch end)
      throws Exception {
    String giver = JoinTest.NEW;
    RaftNode giving = cluster.startEmpty(giver);
    var begun = new CountDownLatch(2);
    cluster.sabotage =
        (from, _, _) -> {
          if (from.equals(giver)) {
            begun.countDown();
            end.await();
            throw new InterruptedException();
          }
        };
    for (int shard : List.of(1, 2)) {
      var id = new UUID(0, shard);
      giving.addShard(new ShardGroup(shard, id, List.of(cluster.member(giver, giver))));
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() ->
              giving.replica(shard) instanceof Replica replica
                  && replica.view().leadership() instanceof LeadershipStatus.Claim);
      var _ =
          Caller.of(() -> {
            taker.copyShard(new ShardGroup(shard, id, List.of()), () -> giver);
            return shard;
          });
    }
    await().atMost(TestCluster.TIMEOUT).until(() -> begun.getCount() == 0);
  }
}
