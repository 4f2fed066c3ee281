package io.ringhold.server.routing;

import io.ringhold.server.raft.replica.ShardReplica;
import io.ringhold.server.shard.Refusal;

/// Who answers a request for a shard.
public sealed interface Route {
  record Local(ShardReplica replica) implements Route {}

  record Remote(String node) implements Route {}

  record Refused(Refusal refusal) implements Route {}
}
