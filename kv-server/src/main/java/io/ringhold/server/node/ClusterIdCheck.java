package io.ringhold.server.node;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import java.util.Map;

/// Refuses a request that names another cluster. The refusal tells whether this cluster was
/// recovered from that one, because only then may a running client go on here (ADR 38).
final class ClusterIdCheck {
  private ClusterIdCheck() {}

  static void require(ClusterState own, String named) {
    if (own.clusterId().equals(named)) {
      return;
    }
    if (!own.recoveredFrom().contains(named)) {
      throw Errors.wrongCluster(own.clusterId());
    }
    throw new Failure(
        new Failure.Facts(
            Failure.Kind.FAILED_PRECONDITION,
            "WRONG_CLUSTER",
            "the cluster was recovered, may have lost writes, and has the id %s now; nothing was done. Read again, and name that id"
                .formatted(own.clusterId()),
            Map.of("cluster_id", own.clusterId(), "recovered_from", named),
            null,
            null));
  }
}
