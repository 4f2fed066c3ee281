package io.ringhold.operator.observe;

/// What a cluster says, in a dry run, to the `replicationFactor` of its KvCluster.
public sealed interface ReplicationCheck {
  /// The number is set, and every shard has it unless moves are open.
  record NotNeeded() implements ReplicationCheck {}

  record Accepted() implements ReplicationCheck {}

  /// @param reason as the server names it, or gRPC's code
  record Refused(String reason, String message) implements ReplicationCheck {}
}
