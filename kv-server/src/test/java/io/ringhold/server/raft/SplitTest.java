package io.ringhold.server.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.AdminCommands;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.ReplicaState;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class SplitTest {
  private static final int KEYS = 16;
  private static final Duration TIMEOUT = ElasticCluster.TIMEOUT;

  @TempDir Path root;

  @Test
  void bothHalvesGoOn() throws Exception {
    try (ElasticCluster cluster = new ElasticCluster(root, 1, ElasticCluster.Protection.ALL)) {
      allowSplits(cluster);
      var values = new TreeMap<String, String>();
      write(cluster, values, "first");
      for (int shard : new int[] {0, 0, 1}) {
        split(cluster, shard);
        assertAllThere(cluster, values);
        write(cluster, values, "after split of " + shard);
      }
      assertEqualReplicas(cluster);
      assertOthersAreRefused(cluster, values);

      for (String name : cluster.names()) {
        cluster.stop(name);
        cluster.start(name);
        write(cluster, values, "after restart of " + name);
      }
      assertAllThere(cluster, values);
      assertEqualReplicas(cluster);
    }
  }

  /// It finds the split in the log, when the other two have long gone on.
  @Test
  void aNodeThatWasAwayEndsWithBothHalves() throws Exception {
    try (ElasticCluster cluster = new ElasticCluster(root, 1, ElasticCluster.Protection.ALL)) {
      allowSplits(cluster);
      var values = new TreeMap<String, String>();
      write(cluster, values, "first");
      String away = cluster.names().getLast();
      cluster.stop(away);
      split(cluster, 0);
      write(cluster, values, "without " + away);
      cluster.start(away);
      assertEqualReplicas(cluster);
      assertThat(cluster.awaitNoMoves().moves().ended()).as("nothing was copied").isEmpty();
      assertAllThere(cluster, values);
    }
  }

  /// It makes the new shard from its log, although that has moved on. Its links would keep all
  /// tables from before the split.
  @Test
  void aNodeThatWasAwayDeletesTheHalfThatHasMovedAway() throws Exception {
    try (ElasticCluster cluster = new ElasticCluster(root, 1, ElasticCluster.Protection.ALL)) {
      cluster.join("d", "new-d");
      allowSplits(cluster);
      var values = new TreeMap<String, String>();
      write(cluster, values, "first");
      cluster.stop("c");
      split(cluster, 0);
      cluster.verb(AdminCommands::pause);
      Move move = cluster.verb(verbs -> verbs.moveShard(1, "c", "d")).moves().open().getFirst();
      await("a move that has not begun says why")
          .atMost(TIMEOUT)
          .until(() ->
              cluster.names().stream()
                  .anyMatch(
                      name -> cluster.up(name).mover().note(move).equals("moves are paused")));
      cluster.verb(AdminCommands::resume);
      cluster.awaitNoMoves();
      cluster.start("c");
      ElasticCluster.Node late = cluster.up("c");
      await().atMost(TIMEOUT).until(() -> late.raft().state(1).incarnation() > 0);
      await().atMost(TIMEOUT).until(() -> late.raft().state(1) instanceof ReplicaState.Absent);
      assertThat(late.engine().shardExists(ShardGroup.storeName(1))).isFalse();
      assertThat(late.raft().locals().damaged()).isEmpty();
      assertAllThere(cluster, values);
    }
  }

  /// The leader of the new shard has then forgotten the entry at which the late replica begins.
  @Test
  void aNodeThatWasAwayCatchesUpAfterTheNewShardHasFlushed() throws Exception {
    try (ElasticCluster cluster = new ElasticCluster(root, 1, ElasticCluster.Protection.ALL)) {
      allowSplits(cluster);
      var values = new TreeMap<String, String>();
      write(cluster, values, "first");
      List<String> names = cluster.names();
      cluster.stop(names.getLast());
      split(cluster, 0);
      write(cluster, values, "second");
      names.subList(0, 2).forEach(name -> cluster.up(name).raft().flusher().flush());
      split(cluster, 1);
      cluster.start(names.getLast());
      assertEqualReplicas(cluster);
      assertAllThere(cluster, values);
    }
  }

  @Test
  void aShardBelowTheLimitIsSplitIfTheDisksAreSmall() throws Exception {
    try (ElasticCluster cluster = new ElasticCluster(root, 1, ElasticCluster.Protection.ALL)) {
      allowSplits(cluster);
      var values = new TreeMap<String, String>();
      write(cluster, values, "x".repeat(50_000));
      assertEqualReplicas(cluster);
      cluster.names().forEach(name -> cluster.up(name).raft().flusher().flush());
      long bytes = bytes(cluster, 0).orElseThrow();
      cluster.diskTotalBytes = 3 * bytes;
      cluster.shardBytesMax = 2 * bytes;
      await().atMost(TIMEOUT).until(() -> cluster.state().shards() > 1);
      assertAllThere(cluster, values);
    }
  }

  /// Both halves have all tables at first, and would be too large again.
  @Test
  void aShardThatIsTooLargeIsSplitOnce() throws Exception {
    try (ElasticCluster cluster = new ElasticCluster(root, 1, ElasticCluster.Protection.ALL)) {
      allowSplits(cluster);
      var values = new TreeMap<String, String>();
      write(cluster, values, "x".repeat(50_000));
      // Only tables count. A follower that flushed while it was behind would be a small leader.
      assertEqualReplicas(cluster);
      cluster.names().forEach(name -> cluster.up(name).raft().flusher().flush());
      long bytes = bytes(cluster, 0).orElseThrow();
      assertThat(bytes).isPositive();
      var looks = new AtomicInteger();
      // A compaction may still make the shard smaller, and then it needs less.
      cluster.diskFreeBytes = () -> looks.incrementAndGet() == 1 ? 0 : bytes / 2;
      cluster.shardBytesMax = bytes * 4 / 5;
      await().atMost(TIMEOUT).until(() -> cluster.state().shards() > 1);
      for (int shard = 0; shard < 2; shard++) {
        int at = shard;
        await()
            .atMost(TIMEOUT)
            .until(() -> bytes(cluster, at).orElse(bytes) <= cluster.shardBytesMax);
      }
      assertThat(cluster.state().shards()).isEqualTo(2);
      assertThat(looks).as("once in vain, then all three disks").hasValueGreaterThanOrEqualTo(4);
      assertThat(cluster.state().split()).isNull();
      assertAllThere(cluster, values);
      assertEqualReplicas(cluster);
    }
  }

  private static OptionalLong bytes(ElasticCluster cluster, int shard) {
    return Objects.requireNonNull(leader(cluster, shard).raft().replica(shard)).bytes();
  }

  static void allowSplits(ElasticCluster cluster) {
    await()
        .atMost(TIMEOUT)
        .until(() ->
            cluster
                .tryToChange(state ->
                    new ClusterDecision.Accepted(state.withFeatureLevel(Feature.SPLITS.level())))
                .isPresent());
  }

  private static void split(ElasticCluster cluster, int shard) {
    int before = cluster.state().shards();
    cluster.verb(verbs -> verbs.split(shard));
    long begun = System.nanoTime();
    await().atMost(TIMEOUT).until(() -> cluster.state().shards() == before + 1);
    long written = System.nanoTime();
    await().atMost(TIMEOUT).until(() -> cluster.leaderOf(before) != null);
    System.out.printf(
        "SplitTest: in the document after %,d ms, led after %,d ms%n",
        (written - begun) / 1_000_000, (System.nanoTime() - begun) / 1_000_000);
  }

  private static int shardOf(ElasticCluster cluster, String key) {
    return cluster.state().sharding().shardOf(key.substring(Integer.BYTES).getBytes(UTF_8));
  }

  private static void write(ElasticCluster cluster, Map<String, String> values, String value) {
    for (int i = 0; i < KEYS; i++) {
      String key = "key-" + i;
      cluster.put(shardOf(cluster, key), key, value + i);
      values.put(key, value + i);
    }
  }

  private static void assertAllThere(ElasticCluster cluster, Map<String, String> values) {
    values.forEach(
        (key, value) -> assertThat(cluster.get(shardOf(cluster, key), key)).isEqualTo(value));
  }

  private static void assertOthersAreRefused(ElasticCluster cluster, Map<String, String> values)
      throws InterruptedException {
    ClusterState state = cluster.state();
    for (String key : values.keySet()) {
      for (int shard = 0; shard < state.shards(); shard++) {
        var _ = leader(cluster, shard);
        for (String name : cluster.names()) {
          Replica replica = Objects.requireNonNull(cluster.up(name).raft().replica(shard));
          // The leader can change at any moment, and a client would then retry.
          QueryResult answer =
              await()
                  .atMost(TIMEOUT)
                  .pollDelay(Duration.ZERO)
                  .until(
                      () ->
                          replica.read(
                              new Query.Get(Bytes.utf8(key)),
                              new ReadLevel.Linearizable(),
                              Deadline.in(TIMEOUT)),
                      read ->
                          !(read instanceof QueryResult.Refused(var refusal)
                              && Set.of(Refusal.Reason.NO_LEADER, Refusal.Reason.NOT_LEADER)
                                  .contains(refusal.reason())));
          if (shard == shardOf(cluster, key)) {
            assertThat(answer).isInstanceOf(QueryResult.Value.class);
          } else {
            assertThat(answer)
                .isInstanceOfSatisfying(
                    QueryResult.Refused.class,
                    refused ->
                        assertThat(refused.refusal().reason())
                            .isEqualTo(Refusal.Reason.SHARD_SPLIT));
          }
        }
      }
    }
  }

  private static ElasticCluster.Node leader(ElasticCluster cluster, int shard) {
    return Objects.requireNonNull(
        await().atMost(TIMEOUT).until(() -> cluster.leaderOf(shard), Objects::nonNull));
  }

  /// Each shard has a replica on all three nodes, and they hash to the same.
  private static void assertEqualReplicas(ElasticCluster cluster) throws InterruptedException {
    for (int shard = 0; shard < cluster.state().shards(); shard++) {
      assertEqualReplicas(cluster, shard);
    }
  }

  static void assertEqualReplicas(ElasticCluster cluster, int at) throws InterruptedException {
    await()
        .atMost(TIMEOUT)
        .until(() ->
            cluster.names().stream()
                .allMatch(name -> cluster.up(name).raft().state(at) instanceof ReplicaState.Open));
    // A late replica may be opened again on a checkpoint, and has no digest of a mark before that.
    long reached = mark(cluster, at);
    for (String name : cluster.names()) {
      await()
          .pollDelay(Duration.ZERO)
          .atMost(TIMEOUT)
          .until(() ->
              cluster.up(name).raft().replica(at) instanceof Replica now
                  && now.problem() == null
                  && now.appliedIndex() >= reached);
    }
    long index = mark(cluster, at);
    List<String> digests = new ArrayList<>();
    for (String name : cluster.names()) {
      Replica replica = Objects.requireNonNull(cluster.up(name).raft().replica(at));
      digests.add(
          Objects.requireNonNull(replica.digest(index, Deadline.in(TIMEOUT))).sha256().toString());
    }
    assertThat(digests).as("shard %d", at).hasSize(3).containsOnly(digests.getFirst());
  }

  private static long mark(ElasticCluster cluster, int at) {
    Outcome marked =
        await()
            .atMost(TIMEOUT)
            .until(
                () ->
                    Objects.requireNonNull(leader(cluster, at).raft().replica(at))
                        .write(new Command.DigestMark(), Deadline.in(Duration.ofSeconds(5))),
                Outcome.Marked.class::isInstance);
    return ((Outcome.Marked) marked).receipt().index();
  }
}
