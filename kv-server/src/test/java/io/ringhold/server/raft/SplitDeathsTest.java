package io.ringhold.server.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.ring.Sharding;
import io.ringhold.server.raft.ElasticCluster.Moment;
import io.ringhold.server.raft.replica.Replica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node dies at each step of a split, while somebody writes. The others end the split without it,
/// and it ends with the same when it is back.
@SideBySide
class SplitDeathsTest {
  private static final int KEYS = 32;
  private static final Duration TIMEOUT = ElasticCluster.TIMEOUT;

  /// The moments in their order. Behind the last one the new shard is in the document.
  private static final List<Moment> MOMENTS =
      List.of(
          new Moment(true, "order the split"),
          new Moment(false, "append the split"),
          new Moment(true, "publish the new shard"),
          new Moment(false, "publish the new shard"),
          new Moment(false, "order the split"));

  @TempDir Path root;

  @Test
  void nothingIsLostWhereverANodeDies() throws Exception {
    try (ElasticCluster cluster = new ElasticCluster(root, 1, ElasticCluster.Protection.ALL)) {
      SplitTest.allowSplits(cluster);
      for (Moment moment : MOMENTS) {
        CompletableFuture<String> dying = cluster.dieAt(moment);
        split(
            cluster, moment.toString(), shard -> dying.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      }
      int before = cluster.state().shards();
      split(
          cluster,
          "the new shard is in the document",
          shard -> {
            await()
                .pollInterval(Duration.ofMillis(1))
                .atMost(TIMEOUT)
                .until(() -> cluster.newestView().shards() > before);
            return leader(cluster, shard);
          });
    }
  }

  private interface Victim {
    String of(int shard) throws Exception;
  }

  /// Splits the shard with most keys, stops a node meanwhile, and starts it again.
  private static void split(ElasticCluster cluster, String when, Victim victim) throws Exception {
    long begun = System.nanoTime();
    Sharding sharding = cluster.state().sharding();
    int shard =
        IntStream.range(0, sharding.shards())
            .boxed()
            .max(Comparator.comparingDouble(at -> sharding.arcOf(at).share()))
            .orElseThrow();
    int child = sharding.shards();
    AtomicBoolean enough = new AtomicBoolean();
    CompletableFuture<Integer> rounds =
        CompletableFuture.supplyAsync(
            () -> writeUntil(enough, cluster, when), Thread::startVirtualThread);
    String dead;
    try {
      cluster.verb(verbs -> verbs.split(shard));
      dead = victim.of(shard);
      cluster.stop(dead);
      await().atMost(TIMEOUT).until(() -> cluster.newestView().shards() > child);
      cluster.start(dead);
    } finally {
      enough.set(true);
    }
    String last = when + rounds.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    for (int i = 0; i < KEYS; i++) {
      String key = "key-" + i;
      assertThat(cluster.get(shardOf(cluster, key), key)).as("%s, %s", when, key).isEqualTo(last);
    }
    SplitTest.assertEqualReplicas(cluster, shard);
    SplitTest.assertEqualReplicas(cluster, child);
    System.out.printf(
        "SplitDeathsTest: %s died, %s: %s, %,d ms%n",
        dead, when, last, (System.nanoTime() - begun) / 1_000_000);
  }

  private static String leader(ElasticCluster cluster, int shard) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> cluster.names().stream().filter(name -> leads(cluster, name, shard)).toList(),
            names -> !names.isEmpty())
        .getFirst();
  }

  private static boolean leads(ElasticCluster cluster, String name, int shard) {
    Replica replica = cluster.up(name).raft().replica(shard);
    return replica != null && replica.leads();
  }

  /// Writes all keys again and again, each until that is acknowledged; returns the last round.
  private static int writeUntil(AtomicBoolean enough, ElasticCluster cluster, String when) {
    int round = 0;
    do {
      round++;
      for (int i = 0; i < KEYS; i++) {
        String key = "key-" + i;
        String value = when + round;
        await()
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(20))
            .atMost(TIMEOUT)
            .until(() -> cluster.isPut(shardOf(cluster, key), key, value));
      }
    } while (!enough.get());
    return round;
  }

  private static int shardOf(ElasticCluster cluster, String key) {
    return cluster.newestView().sharding().shardOf(key.substring(Integer.BYTES).getBytes(UTF_8));
  }
}
