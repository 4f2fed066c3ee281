package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.StartRefused;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Joins a node with an empty disk to an existing cluster: it registers through the seed nodes, and
/// retries until the cluster has admitted it.
///
/// @param seeds host:port of the gRPC services of nodes of the cluster
public record ClusterJoin(Member self, List<String> seeds, ControlPlaneClient peerCalls) {
  private static final Logger LOG = System.getLogger(ClusterJoin.class.getName());
  private static final Duration ASK_AGAIN = Duration.ofMillis(500);
  private static final int ASKS_PER_REPORT = 20;

  public ClusterJoin {
    seeds = List.copyOf(seeds);
  }

  public ClusterState await() throws StartRefused, InterruptedException {
    return awaitUnless("", () -> false).orElseThrow();
  }

  /// Registers until admitted, and returns the cluster document; empty once `cancelled` is true.
  ///
  /// @param clusterId the only cluster that may admit the disk; empty for any
  public Optional<ClusterState> awaitUnless(String clusterId, BooleanSupplier cancelled)
      throws StartRefused, InterruptedException {
    String why = "nobody was asked yet";
    for (long asked = 0; !cancelled.getAsBoolean(); asked++) {
      switch (peerCalls.introduce(seeds.get((int) (asked % seeds.size())), self, clusterId)) {
        case ControlPlaneClient.Welcome.Heard(var state) -> {
          if (state.member(self.storeId()).isPresent()) {
            return Optional.of(state);
          }
          why = waitsFor(state);
        }
        case ControlPlaneClient.Welcome.Refused(var reason) -> throw new StartRefused(reason);
        case ControlPlaneClient.Welcome.Silent(var reason) -> why = reason;
      }
      if (asked % ASKS_PER_REPORT == (seeds.size() - 1) % ASKS_PER_REPORT) {
        LOG.log(Level.INFO, "waiting to be let into the cluster: {0}", why);
      }
      Thread.sleep(ASK_AGAIN);
    }
    return Optional.empty();
  }

  private String waitsFor(ClusterState state) throws StartRefused {
    if (state.has(self.storeId(), Member.State.REMOVED)) {
      throw new StartRefused(removed(state, self));
    }
    String known = state.node(self.name()).map(Member::storeId).orElse("?");
    return "cluster %s knows node %s by the disk %s, and this one is %s (empty, set back or another's). Put the old disk back, or give its place to this one: kv node replace %s"
        .formatted(state.cluster(), self.name(), known, self.storeId(), self.name());
  }

  /// Returns the message that explains why a removed or replaced disk cannot rejoin.
  public static String removed(ClusterState state, Member self) {
    return "cluster %s has removed the disk %s of node %s, and never takes it back. Give the node an empty directory"
        .formatted(state.cluster(), self.storeId(), self.name());
  }
}
