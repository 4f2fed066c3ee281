package io.ringhold.server.routing;

import io.ringhold.server.raft.replica.ShardReplica;
import io.ringhold.server.shard.Refusal;
import java.util.Optional;

/// Who answers a request for a shard.
public sealed interface Route {
  /// Returns the other node that answers, if it is another.
  default Optional<String> otherNode() {
    return this instanceof Remote(var node) ? Optional.of(node) : Optional.empty();
  }

  record Local(ShardReplica replica) implements Route {}

  record Remote(String node) implements Route {}

  record Refused(Refusal refusal) implements Route {}
}
