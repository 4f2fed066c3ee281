package io.ringhold.server.health;

import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Startup;

/// The startup probe. It fails only if one step of the start takes too long. Waiting for other
/// nodes has no time limit, because it is not this node's fault.
@Startup
@ApplicationScoped
public class StartProgress implements HealthCheck {
  /// The time limit of one startup step. The slowest opens a shard and reads up to 64 MiB of log.
  private static final Duration STEP_MAX = Duration.ofMinutes(5);

  private final NodeHolder nodes;
  private final Duration stepMax;

  @Inject
  StartProgress(NodeHolder nodes) {
    this(nodes, STEP_MAX);
  }

  StartProgress(NodeHolder nodes, Duration stepMax) {
    this.nodes = nodes;
    this.stepMax = stepMax;
  }

  @Override
  public HealthCheckResponse call() {
    HealthCheckResponseBuilder response = HealthCheckResponse.named("start");
    if (nodes.servingOrNull() instanceof ServingNode node && !node.raft().locals().isStarting()) {
      return response.up().build();
    }
    Duration step = nodes.stepTakes();
    return response
        .status(step.compareTo(stepMax) <= 0)
        .withData("step", nodes.waitingFor())
        .withData("seconds", step.toSeconds())
        .build();
  }
}
