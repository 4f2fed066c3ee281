package io.ringhold.verify;

import static org.awaitility.Awaitility.await;

import io.ringhold.client.ClusterState;
import io.ringhold.client.Digest;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/// Checks that a test cluster's replicas hold the same data: has each replica of a shard hash its
/// state at the same Raft log index, and lists the shards whose hashes differ.
///
/// @param wanted how many replicas each shard should have
/// @param replicas how many of each shard were compared; the index is the shard
/// @param entries the number of entries in all shards together, each counted once
/// @param differences one line for each shard whose replicas differ; empty when all are equal
public record ReplicaComparison(
    int wanted, List<Integer> replicas, long entries, List<String> differences) {
  private static final Duration CATCH_UP_TIME_MAX = Duration.ofSeconds(60);
  private static final Duration TIMEOUT = CATCH_UP_TIME_MAX.multipliedBy(2);

  public ReplicaComparison {
    replicas = List.copyOf(replicas);
    differences = List.copyOf(differences);
  }

  /// Compares the replicas, and allows time for a restarted replica to catch up.
  ///
  /// @throws org.awaitility.core.ConditionTimeoutException when a shard's replicas cannot be asked
  public static ReplicaComparison of(ProcessCluster cluster) {
    try (KvClient client = cluster.client(CATCH_UP_TIME_MAX)) {
      return of(client);
    }
  }

  /// Compares the hashes of each shard's replicas. The client's deadline must be long enough for a
  /// lagging replica to catch up.
  public static ReplicaComparison of(KvClient client) {
    KvAdmin admin = client.admin();
    ClusterState state = retry("the state of the cluster", () -> state(admin), _ -> true);
    long nodes = state.members().stream().filter(ClusterState.Member::isIn).count();
    int wanted = (int) Math.min(state.replication(), nodes);
    // A replica that is being made anew is waited for; after that, what there is must do.
    long waitUntil = System.nanoTime() + CATCH_UP_TIME_MAX.toNanos();
    long entries = 0;
    var replicas = new ArrayList<Integer>();
    var differences = new ArrayList<String>();
    for (int shard = 0; shard < state.shards().size(); shard++) {
      int number = shard;
      Marked marked =
          retry(
              "the digests of shard " + shard,
              () -> digests(admin, number),
              found -> found.digests.size() >= wanted || System.nanoTime() > waitUntil);
      Map<String, Digest> digests = marked.digests;
      if (new HashSet<>(digests.values()).size() > 1) {
        differences.add("shard %d at index %d: %s".formatted(shard, marked.index, digests));
      }
      replicas.add(digests.size());
      entries += digests.values().stream().mapToLong(Digest::entries).max().orElse(0);
    }
    return new ReplicaComparison(wanted, replicas, entries, differences);
  }

  private static <T> T retry(String what, Callable<T> ask, Predicate<T> does) {
    return await(what)
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(KvException.class)
        .until(ask, does);
  }

  private static ClusterState state(KvAdmin admin) {
    return admin.cluster().known();
  }

  private record Marked(long index, Map<String, Digest> digests) {}

  /// Has all replicas of a shard hash their state at one log index, and returns index and hashes.
  /// It throws a [KvException] if a replica has moved away meanwhile.
  private static Marked digests(KvAdmin admin, int shard) {
    long index = admin.markDigest(shard);
    Map<String, Digest> digests = new LinkedHashMap<>();
    for (String node : state(admin).shards().get(shard).nodes()) {
      digests.put(node, admin.readDigest(node, shard, index));
    }
    return new Marked(index, digests);
  }
}
