package io.ringhold.server.routing;

import io.ringhold.server.cluster.ClusterState;

/// Some nodes could not read the log entries of leases and histories.
public final class BuildTooOld extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int FEATURE_LEVEL = 6;

  private BuildTooOld() {
    super(
        "watch, leases and backup work once all nodes have reported feature level %d; nothing was changed. A new cluster needs a few seconds for that. Otherwise upgrade all nodes"
            .formatted(FEATURE_LEVEL));
  }

  public static void check(ClusterState state) {
    if (state.featureLevel() < FEATURE_LEVEL) {
      throw new BuildTooOld();
    }
  }
}
