package io.ringhold.client;

import io.ringhold.api.v1.ScanRequest;
import io.ringhold.ring.KeyHash;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// Picks the node that a scan asks first.
///
/// A scan of one shard goes where a get would go, because any other node has to forward it or ask
/// the leader for a read index. A scan of several shards can be merged by any node.
final class ScanRouter {
  /// @param onFirstPage must be run when the first page has come or has failed, from whichever node
  record Route(String address, Runnable onFirstPage) {}

  private final ClusterMapCache mapCache;

  /// The gets have a selector of their own, because their latencies say little about a scan's.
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
      // The node that answers has found the leader by then, and its map names it.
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
