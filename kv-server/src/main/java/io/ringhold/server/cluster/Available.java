package io.ringhold.server.cluster;

import io.ringhold.available.Policy;
import io.ringhold.available.Quorums;
import io.ringhold.available.ReplicaSet;
import io.ringhold.ring.Sharding;
import java.util.List;

/// What the cluster's document says about an AVAILABLE keyspace.
///
/// @param secret signs the contexts of clients; hexadecimal
/// @param shards by number; their arcs are [#SHARDING]
public record Available(Policy policy, Quorums quorums, String secret, List<ReplicaSet> shards) {
  /// These shards are never split. With N = 3 they spread over up to 24 nodes.
  public static final Sharding SHARDING = Sharding.equal(8);

  public Available {
    shards = List.copyOf(shards);
  }

  Available withShards(List<ReplicaSet> next) {
    return new Available(policy, quorums, secret, next);
  }

  boolean isOn(String storeId) {
    return shards.stream().anyMatch(set -> set.actorOn(storeId).isPresent());
  }

  /// Without the secret.
  @Override
  public String toString() {
    return policy + " " + quorums + " " + shards;
  }
}
