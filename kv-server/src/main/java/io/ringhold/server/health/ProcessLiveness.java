package io.ringhold.server.health;

import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import jakarta.enterprise.context.ApplicationScoped;
import java.lang.management.ManagementFactory;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.jspecify.annotations.Nullable;

/// The liveness probe. It fails if threads are deadlocked, or if the Raft server has closed itself.
/// It ignores leaders, quorums, peers and the disk, because a restart repairs none of them. It
/// always passes while the node is in maintenance.
@Liveness
@ApplicationScoped
public class ProcessLiveness implements HealthCheck {
  private final NodeHolder nodes;

  ProcessLiveness(NodeHolder nodes) {
    this.nodes = nodes;
  }

  @Override
  public HealthCheckResponse call() {
    ServingNode node = nodes.servingOrNull();
    return HealthCheckResponse.named("process")
        .status((node != null && node.reconciler().isInMaintenance()) || isWell(node))
        .build();
  }

  private static boolean isWell(@Nullable ServingNode node) {
    return areNone(ManagementFactory.getThreadMXBean().findDeadlockedThreads())
        && (node == null || node.raft().isAlive());
  }

  /// Whether the list of deadlocked threads has none: it is null on a JVM, empty in a native image.
  static boolean areNone(long @Nullable [] threads) {
    return threads == null || threads.length == 0;
  }
}
