package io.ringhold.operator.api;

import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;

/// Whether the cluster has the user or the role as this resource describes it.
public sealed class AccessStatus permits KeyspaceStatus {
  /// The only condition is Ready. If it is false, its message says why.
  public List<Condition> conditions = List.of();
}
