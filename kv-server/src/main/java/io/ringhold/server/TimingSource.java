package io.ringhold.server;

import io.ringhold.server.time.Timing;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/// Gives all parts of the node the same [Timing].
@ApplicationScoped
public class TimingSource {
  @Produces
  @Singleton
  Timing timing(ServerConfig config) {
    try {
      return new Timing(config.timeoutScale());
    } catch (IllegalArgumentException e) {
      System.err.println("ringhold: " + e.getMessage());
      System.exit(Startup.EXIT_REFUSED);
      throw e;
    }
  }
}
