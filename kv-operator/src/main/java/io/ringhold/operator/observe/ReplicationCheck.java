package io.ringhold.operator.observe;

/// What a cluster says, in a dry run, to the `replicationFactor` of its KvCluster.
public sealed interface ReplicationCheck {
  /// The number is set, and every shard has it unless moves are open.
  record NotNeeded() implements ReplicationCheck {}

  record Accepted() implements ReplicationCheck {}

  /// @param reason the reason code of the server, or gRPC's status code
  record Refused(String reason, String message) implements ReplicationCheck {}
}
