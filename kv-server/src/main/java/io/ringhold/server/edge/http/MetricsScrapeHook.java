package io.ringhold.server.edge.http;

import io.micrometer.core.instrument.Metrics;
import io.quarkus.vertx.http.ManagementInterface;
import io.ringhold.server.metrics.NodeMeters;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/// Registers the gauges of new replicas just before a metrics scrape, because Quarkus would miss
/// gauges that are registered during it.
@Singleton
class MetricsScrapeHook {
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
