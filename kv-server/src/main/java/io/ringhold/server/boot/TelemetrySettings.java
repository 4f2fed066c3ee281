package io.ringhold.server.boot;

import io.quarkus.runtime.annotations.StaticInitSafe;
import io.ringhold.server.disk.StartRefused;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.PropertiesConfigSource;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jspecify.annotations.Nullable;

/// Checks the node's settings for logs and traces, and generates those of Quarkus from them.
@StaticInitSafe // So it runs before Quarkus converts the values for ServerConfig.
public final class TelemetrySettings implements ConfigSourceFactory {
  @Override
  public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
    try {
      Map<String, String> settings =
          forQuarkus(
              context.getValue("ringhold.log-format").getValue(),
              context.getValue("ringhold.tracing-endpoint").getValue(),
              context.getValue("ringhold.tracing-sample-ratio").getValue());
      return List.of(
          new PropertiesConfigSource(settings, "telemetry", WebTls.ABOVE_APPLICATION_PROPERTIES));
    } catch (StartRefused e) {
      // Quarkus would report the error with a stack trace.
      throw ProcessExit.refuseStart(e.why());
    }
  }

  static Map<String, String> forQuarkus(
      @Nullable String format, @Nullable String endpoint, @Nullable String ratio)
      throws StartRefused {
    if (format != null && !List.of("text", "json").contains(format)) {
      throw new StartRefused(
          "ringhold.log-format is '%s'. Set RINGHOLD_LOG_FORMAT to text or json".formatted(format));
    }
    if (ratio != null && !isRatio(ratio)) {
      throw new StartRefused(
          "ringhold.tracing-sample-ratio is '%s'. Set RINGHOLD_TRACING_SAMPLE_RATIO to a number from 0 to 1, such as 0.01"
              .formatted(ratio));
    }
    var settings = new HashMap<String, String>();
    for (String handler : List.of("console", "file", "syslog", "socket")) {
      settings.put(
          "quarkus.log." + handler + ".json.enabled", String.valueOf("json".equals(format)));
    }
    if (endpoint == null || endpoint.isEmpty()) {
      settings.put("quarkus.otel.sdk.disabled", "true");
    } else if (isCollector(endpoint)) {
      settings.put("quarkus.otel.sdk.disabled", "false");
      settings.put("quarkus.otel.exporter.otlp.traces.endpoint", endpoint);
    } else {
      // The value is not repeated, because it may contain a password.
      throw new StartRefused(
          "ringhold.tracing-endpoint is not http://HOST:PORT or https://HOST:PORT. Set RINGHOLD_TRACING_ENDPOINT to the OTLP/gRPC port of a collector, such as http://collector:4317, or unset it to switch tracing off");
    }
    return settings;
  }

  private static boolean isRatio(String text) {
    try {
      double ratio = Double.parseDouble(text);
      return ratio >= 0 && ratio <= 1;
    } catch (NumberFormatException _) {
      return false;
    }
  }

  private static boolean isCollector(String text) {
    try {
      int port = new URI(text).getPort();
      return text.matches("https?://[^/@?#]+/?") && port > 0 && port <= 65_535;
    } catch (URISyntaxException _) {
      return false;
    }
  }
}
