package io.ringhold.operator.api;

import org.jspecify.annotations.Nullable;

/// Whether the cluster has the keyspace as this resource describes it.
public final class KeyspaceStatus extends AccessStatus {
  /// CLUSTER-ID/KEYSPACE-ID of the keyspace that this resource has created, if it has created one.
  /// whenDeleted: Delete drops no other keyspace.
  public @Nullable String createdId;
}
