package io.ringhold.operator;

import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.RegisteredController;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.health.InformerWrappingEventSourceHealthIndicator;
import io.javaoperatorsdk.operator.health.Status;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringhold.operator.api.KvKeyspace;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/// The operator's readiness check, which reports the namespaces that it can watch. One is enough,
/// because otherwise one deleted namespace would stop each rollout of the operator.
@Readiness
@Singleton
final class WatchedNamespaces implements HealthCheck {
  private static final String NAME = "watched namespaces";

  private final Operator operator;
  private final MeterRegistry registry;

  /// The namespaces that have a gauge already. The registry warns if one is registered twice.
  private final Set<String> published = ConcurrentHashMap.newKeySet();

  WatchedNamespaces(Operator operator, MeterRegistry registry) {
    this.operator = operator;
    this.registry = registry;
  }

  @Override
  public HealthCheckResponse call() {
    if (!operator.getRuntimeInfo().isStarted()) {
      return HealthCheckResponse.down(NAME);
    }
    Map<String, Boolean> watched = watched();
    // Every cluster needs the informers that span all namespaces, such as that of the machines.
    boolean sharedWork = !Boolean.FALSE.equals(watched.remove(Constants.WATCH_ALL_NAMESPACES));
    var response = HealthCheckResponse.named(NAME);
    watched.forEach(response::withData);
    watched.keySet().stream().filter(published::add).forEach(this::publish);
    return response
        .status(sharedWork && (watched.isEmpty() || watched.containsValue(true)))
        .build();
  }

  private void publish(String namespace) {
    Gauge.builder(
            "ringhold_operator_namespace_watched",
            () -> watched().getOrDefault(namespace, false) ? 1 : 0)
        .tag("namespace", namespace)
        .register(registry);
  }

  /// For each namespace, whether all its informers work.
  private Map<String, Boolean> watched() {
    Map<String, Boolean> watched = new TreeMap<>();
    for (RegisteredController<?> controller : operator.getRegisteredControllers()) {
      // An installation from before KvKeyspace may lack its definition, and needs no such informer.
      if (controller.getConfiguration().getResourceClass().equals(KvKeyspace.class)) {
        continue;
      }
      for (InformerWrappingEventSourceHealthIndicator<?> source :
          controller.getControllerHealthInfo().informerEventSourceHealthIndicators().values()) {
        source
            .informerHealthIndicators()
            .forEach((namespace, informer) ->
                watched.merge(
                    namespace, informer.getStatus() == Status.HEALTHY, Boolean::logicalAnd));
      }
    }
    return watched;
  }
}
