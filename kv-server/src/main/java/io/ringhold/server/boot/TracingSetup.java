package io.ringhold.server.boot;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.prometheus.client.exemplars.ExemplarSampler;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.vertx.VertxOptionsCustomizer;
import io.vertx.core.VertxOptions;
import io.vertx.core.metrics.MetricsOptions;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Takes the OTLP exporter from Quarkus' OpenTelemetry extension, and removes what the extension
/// would add to each request, partly even with tracing off.
@Singleton
class TracingSetup implements VertxOptionsCustomizer {
  /// Replaces Quarkus' OpenTelemetry bean, which builds an SDK at each start even with tracing off.
  @Produces
  @Singleton
  static OpenTelemetry telemetry(ServerConfig config, Instance<SpanProcessor> exporter) {
    if (config.tracingEndpoint().isEmpty()) {
      return OpenTelemetry.noop();
    }
    Resource node =
        Resource.builder()
            .put("service.name", "ringhold")
            .put("service.namespace", config.cluster())
            .put("service.instance.id", config.node())
            .build();
    var tracers =
        SdkTracerProvider.builder()
            .addResource(node)
            .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(config.tracingSampleRatio())))
            .addSpanProcessor(exporter.get());
    return OpenTelemetrySdk.builder().setTracerProvider(tracers.build()).build();
  }

  /// Turns off the extension's Vert.x tracer, which would record URLs with keys, and its metrics.
  @Override
  public void accept(VertxOptions options) {
    options.setTracingOptions(null).setMetricsOptions(new MetricsOptions());
  }

  /// Turns off exemplars, for which each counter and timer would look up the current span.
  @Produces
  static Optional<ExemplarSampler> noExemplars() {
    return Optional.empty();
  }

  static void exportLastSpans(@Observes ShutdownEvent event, OpenTelemetry telemetry) {
    if (telemetry instanceof OpenTelemetrySdk sdk) {
      sdk.shutdown().join(1, TimeUnit.SECONDS);
    }
  }
}
