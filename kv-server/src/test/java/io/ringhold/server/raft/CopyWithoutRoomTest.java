package io.ringhold.server.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.raft.replica.Replica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica is too far behind for the log, and its disk has no room for a second copy.
@SideBySide
class CopyWithoutRoomTest {
  private static final int SHARD = 0;
  private static final List<String> CURRENT = List.of("a", "b");
  private static final String STALE = "c";

  @Test
  void theStaleReplicaIsGivenUpOnlyWhenThatMakesEnoughRoom(@TempDir Path root) throws Exception {
    try (var cluster = new ElasticCluster(root, 1, ElasticCluster.Protection.ALL)) {
      fallBehind(cluster);
      var spareBytes = new AtomicLong(-100L << 20);
      Path oldTables = cluster.home(STALE).resolve("shards/shard-000");
      cluster.copyRoom =
          node ->
              node.equals(STALE) && Files.exists(oldTables)
                  ? ElasticCluster.RESERVE_BYTES + spareBytes.get()
                  : Long.MAX_VALUE;
      cluster.start(STALE);
      RaftNode stale = cluster.up(STALE).raft();

      await()
          .atMost(ElasticCluster.TIMEOUT)
          .untilAsserted(() -> {
            assertThat(stale.transfers().copies())
                .anyMatch(copy -> copy.failure().startsWith("the disk lacks 1"));
            for (String node : CURRENT) {
              assertThat(cluster.up(node).raft().transfers().checkpoints().holds("shard-000"))
                  .isEmpty();
            }
          });
      assertThat(stale.transfers().bytesReceived()).isZero();
      assertThat(stale.transfers().fitsOnlyInPlaceOf(replica(cluster, STALE))).isFalse();
      assertThat(cluster.state().moves().open()).isEmpty();

      // The shard has 11 MiB, and the stale replica has 6 MiB.
      spareBytes.set(8L << 20);
      ClusterState rebuilt =
          await()
              .atMost(ElasticCluster.TIMEOUT)
              .until(cluster::state, state -> state.moves().ended().size() == 2);
      assertThat(rebuilt.moves().ended()).extracting(Move::phase).containsOnly(Move.Phase.DONE);
      assertThat(rebuilt.storesOf(SHARD)).hasSize(3);
      assertThat(replica(cluster, STALE).lastVersion())
          .isEqualTo(replica(cluster, "a").lastVersion());
    }
  }

  private static void fallBehind(ElasticCluster cluster) throws Exception {
    write(cluster, 24);
    long written =
        requireNonNull(requireNonNull(cluster.leaderOf(SHARD)).raft().replica(SHARD))
            .appliedIndex();
    await()
        .atMost(ElasticCluster.TIMEOUT)
        .until(() -> replica(cluster, STALE).appliedIndex() >= written);
    cluster.up(STALE).raft().flusher().flush();
    cluster.stop(STALE);
    write(cluster, 20);
    for (String node : CURRENT) {
      Replica replica = replica(cluster, node);
      replica.truncator().keepLogForAbsent(false);
      await()
          .atMost(ElasticCluster.TIMEOUT)
          .until(() -> {
            cluster.up(node).raft().flusher().flush();
            return replica.view().division().getRaftLog().getStartIndex() > written + 5;
          });
    }
  }

  /// Each value has 256 KiB that do not compress.
  private static void write(ElasticCluster cluster, int values) {
    for (int i = 0; i < values; i++) {
      byte[] noise = new byte[192 << 10];
      new SplittableRandom(cluster.written).nextBytes(noise);
      cluster.put(SHARD, "key-" + cluster.written++, Base64.getEncoder().encodeToString(noise));
    }
  }

  private static Replica replica(ElasticCluster cluster, String node) {
    return requireNonNull(cluster.up(node).raft().replica(SHARD));
  }
}
