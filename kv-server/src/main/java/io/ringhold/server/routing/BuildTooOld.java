package io.ringhold.server.routing;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;

/// Some nodes could not read the log entries of leases and histories.
public final class BuildTooOld extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private BuildTooOld() {
    super(
        "watch, leases and backup work once all nodes have reported feature level %d; nothing was changed. A new cluster needs a few seconds for that. Otherwise upgrade all nodes"
            .formatted(Feature.HISTORY_AND_LEASES.level()));
  }

  public static void check(ClusterState state) {
    if (!state.allows(Feature.HISTORY_AND_LEASES)) {
      throw new BuildTooOld();
    }
  }
}
