package io.ringhold.server.boot;

import io.quarkus.runtime.annotations.StaticInitSafe;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.PropertiesConfigSource;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.spi.ConfigSource;

/// Supplies the default of `ringhold.host`, which depends on other settings: see [ExposureCheck].
@StaticInitSafe // So it runs before Quarkus converts the values for ServerConfig.
public final class DefaultHost implements ConfigSourceFactory {
  @Override
  public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
    boolean isLoopbackOnly =
        ExposureCheck.isLoopbackOnly(
            context.getValue("ringhold.tls-dir").getValue(),
            context.getValue("ringhold.plaintext").getValue(),
            context.getValue("ringhold.allow-unauthenticated").getValue());
    return List.of(
        new PropertiesConfigSource(
            Map.of("ringhold.host", isLoopbackOnly ? "127.0.0.1" : "0.0.0.0"),
            "default host",
            WebTls.ABOVE_APPLICATION_PROPERTIES));
  }
}
