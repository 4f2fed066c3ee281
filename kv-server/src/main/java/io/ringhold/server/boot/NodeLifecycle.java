package io.ringhold.server.boot;

import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.ringhold.server.edge.kv.GrpcHealthStatus;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.time.Timing;
import io.ringhold.server.tls.Certificates;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Starts and stops the node on Quarkus' lifecycle events. The node boots on its own thread, and
/// the gRPC services answer NOT_READY until it serves.
@ApplicationScoped
public class NodeLifecycle {
  private final NodeHolder holder = new NodeHolder();
  private final GrpcHealthStatus health;
  private final NodeBoot boot;
  private @Nullable BootThread booting;

  NodeLifecycle(
      ServerConfig config,
      Timing timing,
      Optional<Certificates> certificates,
      GrpcHealthStatus health) {
    this.health = health;
    this.boot = new NodeBoot(config, timing, certificates, holder, ProcessExit::stopAndFail);
  }

  @Produces
  @Singleton
  NodeHolder holder() {
    return holder;
  }

  void onStart(@Observes StartupEvent event) {
    if (LaunchMode.current() == LaunchMode.NORMAL) {
      ProcessExit.install();
    }
    health.serving(false);
    // Founding waits for the other nodes, which call this node's services, so it needs a thread of
    // its own.
    booting =
        new BootThread(
            () -> {
              boot.run();
              health.serving(true);
            },
            ProcessExit::stopAndFail);
    booting.start();
  }

  /// Begins to transfer leaderships at the start of the shutdown delay, in which the node is
  /// unready but still answers. Calls that still arrive are forwarded to the new leaders.
  void onDelay(@Observes ShutdownDelayInitiatedEvent event) {
    health.serving(false);
    boot.beginToStop();
  }

  void onStop(@Observes ShutdownEvent event) throws InterruptedException {
    if (booting != null) {
      booting.stop();
      health.serving(false);
      boot.stop();
    }
  }
}
