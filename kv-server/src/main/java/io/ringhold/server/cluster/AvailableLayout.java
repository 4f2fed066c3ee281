package io.ringhold.server.cluster;

import io.ringhold.available.Actor;
import io.ringhold.available.ConflictPolicy;
import io.ringhold.available.Quorums;
import io.ringhold.available.ReplicaSet;
import io.ringhold.ring.Sharding;
import java.util.List;
import java.util.function.Predicate;

/// The conflict policy, quorums and replica sets of an AVAILABLE keyspace in the cluster document.
///
/// @param secret the key that signs the contexts of clients, in hexadecimal
/// @param shards the replica sets, indexed by shard; [#SHARDING] has their hash ranges
public record AvailableLayout(
    ConflictPolicy policy, Quorums quorums, String secret, List<ReplicaSet> shards) {
  /// Every AVAILABLE keyspace has these 8 fixed shards. With N = 3 they spread over up to 24 nodes.
  public static final Sharding SHARDING = Sharding.equal(8);

  public AvailableLayout {
    shards = List.copyOf(shards);
  }

  AvailableLayout withShards(List<ReplicaSet> next) {
    return new AvailableLayout(policy, quorums, secret, next);
  }

  boolean isOn(String storeId) {
    return shards.stream().anyMatch(set -> set.actorOn(storeId).isPresent());
  }

  /// Whether some shard has a complete replica on this disk, and none on another disk that answers.
  boolean dependsOn(String storeId, Predicate<String> answers) {
    return shards.stream()
        .map(set -> set.from().stream().map(Actor::store).toList())
        .filter(complete -> complete.contains(storeId))
        .anyMatch(complete ->
            complete.stream().noneMatch(other -> !other.equals(storeId) && answers.test(other)));
  }

  /// Describes the layout without the signing key, so that it does not end up in a log.
  @Override
  public String toString() {
    return policy + " " + quorums + " " + shards;
  }
}
