package io.ringhold.operator.api;

import org.jspecify.annotations.Nullable;

/// Whether the cluster has the keyspace as this resource describes it.
public final class KeyspaceStatus extends AccessStatus {
  /// The id of the cluster and of the keyspace that this resource has created. whenDeleted: Delete
  /// drops no other keyspace.
  public @Nullable String createdId;
}
