package io.ringhold.server.boot;

import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.edge.kv.GrpcHealthStatus;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.time.Timing;
import io.ringhold.server.tls.Certificates;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Starts and stops the node on Quarkus' lifecycle events. The node boots on its own thread, and
/// the gRPC services answer NOT_READY until it serves.
@ApplicationScoped
public class NodeLifecycle {
  private static final Logger LOG = System.getLogger(NodeLifecycle.class.getName());
  static final int EXIT_REFUSED = 1;

  private final NodeHolder holder = new NodeHolder();
  private final GrpcHealthStatus health;
  private final NodeBoot boot;
  private @Nullable Thread booting;

  NodeLifecycle(
      ServerConfig config,
      Timing timing,
      Optional<Certificates> certificates,
      GrpcHealthStatus health) {
    this.health = health;
    this.boot = new NodeBoot(config, timing, certificates, holder, NodeLifecycle::refuse);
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
    // Founding waits for the other nodes, and they ask this one through its services: so not on
    // this thread.
    booting = Thread.ofPlatform().name("boot").start(this::bootOrExit);
  }

  private void bootOrExit() {
    try {
      boot.run();
      health.serving(true);
    } catch (StartRefused e) {
      refuse(e.why());
    } catch (InterruptedException _) {
      LOG.log(Level.INFO, "stopped while starting");
    } catch (Throwable e) { // an Error, too, must not leave a process that serves nothing
      LOG.log(Level.DEBUG, "start failed", e);
      refuse("the node does not start: " + Causes.withContext(e));
    }
  }

  /// One line that tools show to people, and no stack trace.
  private static void refuse(String why) {
    System.err.println("ringhold: " + why);
    Quarkus.asyncExit(EXIT_REFUSED);
  }

  /// Before the time for which a stopping node stays open, unready. Calls that still come to it are
  /// passed on to the new leaders.
  void onDelay(@Observes ShutdownDelayInitiatedEvent event) {
    health.serving(false);
    boot.beginToStop();
  }

  void onStop(@Observes ShutdownEvent event) throws InterruptedException {
    if (booting != null) {
      booting.interrupt();
      booting.join();
      health.serving(false);
      boot.stop();
    }
  }
}
