package io.ringhold.server.edge.http;

import io.micrometer.core.instrument.Metrics;
import io.quarkus.vertx.http.ManagementInterface;
import io.ringhold.server.metrics.NodeMeters;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/// Runs before Quarkus answers a scrape, which would miss gauges that are registered during it.
@Singleton
class Scrapes {
  private static final int BEFORE_QUARKUS = -9;

  void register(@Observes ManagementInterface management) {
    management
        .router()
        .route("/q/metrics*")
        .order(BEFORE_QUARKUS)
        .blockingHandler(
            context -> {
              NodeMeters.followReplicas(Metrics.globalRegistry);
              context.next();
            },
            false);
  }
}
