package io.ringhold.server.boot;

import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.tls.Certificates;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.PropertiesConfigSource;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.spi.ConfigSource;

/// Generates the Quarkus settings that enable TLS on the HTTP and management ports when
/// `ringhold.tls-dir` is set. Quarkus owns both ports.
public final class WebTls implements ConfigSourceFactory {
  static final int ABOVE_APPLICATION_PROPERTIES = 251;

  @Override
  public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
    String directory = context.getValue("ringhold.tls-dir").getValue();
    if (directory == null || directory.isBlank()) {
      return List.of();
    }
    try {
      // Quarkus reads the files first, and would report an error with a stack trace.
      Certificates.requireUsable(LiteralConfigValues.path("ringhold.tls-dir", directory));
    } catch (StartRefused e) {
      throw ProcessExit.refuseStart(e.why());
    }
    Map<String, String> settings =
        Map.of(
            "quarkus.tls.node.key-store.pem.0.cert",
                LiteralConfigValues.escaped(directory) + "/tls.crt",
            "quarkus.tls.node.key-store.pem.0.key",
                LiteralConfigValues.escaped(directory) + "/tls.key",
            "quarkus.tls.node.protocols", "TLSv1.3",
            "quarkus.management.tls-configuration-name", "node",
            "quarkus.http.tls-configuration-name", "node",
            // WebPorts limits them instead.
            "quarkus.http.limits.max-connections", "0",
            "quarkus.http.insecure-requests", "disabled",
            "quarkus.http.ssl-port", "${ringhold.http-port:7600}");
    return List.of(
        new PropertiesConfigSource(settings, "ringhold.tls-dir", ABOVE_APPLICATION_PROPERTIES));
  }
}
