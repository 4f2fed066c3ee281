package io.ringhold.server.boot;

import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.PropertiesConfigSource;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.spi.ConfigSource;

/// Spreads the gRPC connections over several event loops. Quarkus would read all of them on one.
public final class GrpcEventLoops implements ConfigSourceFactory {
  private static final int BELOW_APPLICATION_PROPERTIES = 249;

  @Override
  public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
    // These loops do about half of a leader's work. The rest runs on the threads of Raft and of
    // reads.
    int loops = Math.ceilDiv(Runtime.getRuntime().availableProcessors(), 2);
    // Tests listen on a random port, of which each loop would open its own.
    var settings = Map.of("%prod.quarkus.grpc.server.instances", Integer.toString(loops));
    return List.of(
        new PropertiesConfigSource(settings, "processors", BELOW_APPLICATION_PROPERTIES));
  }
}
