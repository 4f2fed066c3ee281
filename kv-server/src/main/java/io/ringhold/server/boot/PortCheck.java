package io.ringhold.server.boot;

import io.quarkus.runtime.LaunchMode;
import io.ringhold.server.failure.Causes;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/// Checks that the node's ports are free before Quarkus opens them. Quarkus would report a taken
/// one with a stack trace, and go on without the gRPC port as if the node could be reached.
@ApplicationScoped
public class PortCheck {
  private final ServerConfig config;

  PortCheck(ServerConfig config) {
    this.config = config;
  }

  void beforeTheyAreOpened(@Observes @Initialized(ApplicationScoped.class) Object event) {
    if (LaunchMode.current() != LaunchMode.NORMAL) {
      return; // tests let the system choose
    }
    requireFree("ringhold.grpc-port", config.grpcPort());
    requireFree("ringhold.raft-port", config.raftPort());
    requireFree("ringhold.http-port", config.httpPort());
    requireFree("ringhold.management-port", config.managementPort());
  }

  private void requireFree(String setting, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(config.host(), port));
    } catch (IOException e) {
      throw ProcessExit.refuseStart(Causes.cannotListen(config.host(), port, setting, e));
    }
  }
}
