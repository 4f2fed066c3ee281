package io.ringhold.server.available;

import io.ringhold.available.HintedHandoff;
import io.ringhold.available.QuorumCoordinator;
import io.ringhold.available.ReplicaSet;
import io.ringhold.available.ReplicaTransport;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// Holds this node's quorum coordinator and hinted-handoff queue for each AVAILABLE shard.
final class QuorumCoordinators {
  private static final long HINT_BYTES_PER_SHARD = 256 << 10;
  private static final long HINT_AGE_MS = Duration.ofMinutes(10).toMillis();

  private record One(QuorumCoordinator coordinator, HintedHandoff hints) {}

  private final Function<ShardId, ReplicaTransport> peers;
  private final Map<ShardId, One> all = new HashMap<>();

  QuorumCoordinators(Function<ShardId, ReplicaTransport> peers) {
    this.peers = peers;
  }

  /// Returns a shard's coordinator, created on first use and updated to the current replica set.
  QuorumCoordinator of(ShardId id, AvailableLayout available) {
    ReplicaSet set = available.shards().get(id.shard());
    One one =
        all.computeIfAbsent(
            id,
            _ -> {
              var hints = new HintedHandoff(HINT_BYTES_PER_SHARD, HINT_AGE_MS);
              return new One(
                  new QuorumCoordinator(available.policy(), set, peers.apply(id), hints), hints);
            });
    one.coordinator().adopt(set);
    return one.coordinator();
  }

  void handOff(ClusterState state, long nowMs) {
    for (Keyspace keyspace : state.keyspaces()) {
      if (keyspace.dropped()) {
        all.keySet().removeIf(id -> id.keyspaceId() == keyspace.id());
      } else if (keyspace.available() instanceof AvailableLayout available) {
        for (int shard = 0; shard < available.shards().size(); shard++) {
          of(new ShardId(keyspace.id(), shard), available).handOff(nowMs);
        }
      }
    }
  }

  long hintBytes() {
    return all.values().stream().mapToLong(one -> one.hints().bytes()).sum();
  }

  long hintsDropped() {
    return all.values().stream().mapToLong(one -> one.hints().dropped()).sum();
  }

  long repairs() {
    return all.values().stream().mapToLong(one -> one.coordinator().repairs()).sum();
  }
}
