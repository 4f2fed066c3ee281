package io.ringhold.client;

import io.ringhold.api.v1.ScanRequest;
import io.ringhold.ring.KeyHash;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// Picks the node that a scan asks first.
///
/// A scan of one shard goes to that shard's quickest replica. That is usually the leader, because
/// other nodes have to forward the scan or ask for a read index. Any node is as good for a scan of
/// several shards, for a snapshot, which can involve all shards, and for a stale scan.
final class ScanRouter {
  /// @param afterFirstFetch must run after the first page or a failure, whichever node was asked
  record Route(String address, Runnable afterFirstFetch) {}

  private final ClusterMapCache mapCache;

  /// Picks the quickest replica for a scan. Gets use another selector, as their latencies differ.
  private final ReplicaSelector selector = new ReplicaSelector(ThreadLocalRandom::current);

  ScanRouter(ClusterMapCache mapCache) {
    this.mapCache = mapCache;
  }

  Route route(ClusterMap map, ScanRequest scan) {
    byte[] start = scan.getStart().toByteArray();
    boolean isOfOneShard =
        map.shards().size() == 1 || KeyHash.shareTag(start, scan.getEnd().toByteArray());
    if (!isOfOneShard || scan.hasSnapshot() || scan.getLevel().hasStale()) {
      return new Route(mapCache.anyone(null).address(), () -> {});
    }
    int shard = map.shardOf(start);
    List<String> replicas = mapCache.replicas(shard);
    if (replicas.isEmpty()) {
      // The leader is unknown or out of reach. A node has to find it to serve the scan, so that
      // node's map is asked for afterwards.
      String address = mapCache.target(shard, null).address();
      return new Route(address, () -> mapCache.refresh(address));
    }
    long beganAtNanos = System.nanoTime();
    ReplicaSelector.Replica replica = selector.choose(shard, replicas, beganAtNanos);
    return new Route(
        replica.address(),
        () -> {
          long now = System.nanoTime();
          replica.took(now - beganAtNanos, now);
        });
  }
}
