package io.ringhold.server.routing;

import io.ringhold.server.raft.replica.ShardReplica;
import io.ringhold.server.shard.Refusal;
import java.util.Optional;

/// The routing decision for a shard: use the local replica, forward to a node, or refuse.
public sealed interface Route {
  /// Returns the node to forward to, or empty if the route is local or refused.
  default Optional<String> otherNode() {
    return this instanceof Remote(var node) ? Optional.of(node) : Optional.empty();
  }

  record Local(ShardReplica replica) implements Route {}

  record Remote(String node) implements Route {}

  record Refused(Refusal refusal) implements Route {}
}
