package io.ringhold.server.boot;

import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.time.Timing;
import io.ringhold.server.tls.Certificates;
import io.ringhold.server.tls.PlaintextPolicy;
import io.ringhold.server.tokens.TokenIssuers;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/// Produces the beans that the whole node shares: [Timing], the optional TLS certificates and the
/// trusted token issuers. They are loaded before anybody can connect.
@ApplicationScoped
public class SharedSettings {
  private static final Logger LOG = System.getLogger(SharedSettings.class.getName());

  @Produces
  @Singleton
  Timing timing(ServerConfig config) {
    try {
      return new Timing(config.timeoutScale());
    } catch (IllegalArgumentException e) {
      throw ProcessExit.refuseStart(e.getMessage());
    }
  }

  @Produces
  @Singleton
  TokenIssuers issuers(ServerConfig config, Timing timing) {
    Optional<Path> file = config.tlsDir().map(directory -> Path.of(directory, "issuers.json"));
    return new TokenIssuers(file, timing, System::currentTimeMillis);
  }

  @Produces
  @Singleton
  Optional<Certificates> certificates(ServerConfig config, Config effective, Timing timing) {
    try {
      Optional<Certificates> certificates = load(config, timing);
      // No port opens before this bean exists.
      new ExposureCheck(config, effective, InetAddress::getByName).run();
      return certificates;
    } catch (StartRefused e) {
      throw ProcessExit.refuseStart(e.why());
    }
  }

  static Optional<Certificates> load(ServerConfig config, Timing timing) throws StartRefused {
    if (config.tlsDir().isEmpty()) {
      warnIfInvalid(config.plaintext());
      return Optional.empty();
    }
    return Optional.of(
        new Certificates(
            Path.of(config.tlsDir().get()),
            config.cluster(),
            PlaintextPolicy.of(config.plaintext()),
            timing));
  }

  /// Warns of an invalid `ringhold.plaintext`. Earlier releases start with it, so this must too.
  private static void warnIfInvalid(String plaintext) {
    try {
      var _ = PlaintextPolicy.of(plaintext);
    } catch (StartRefused e) {
      LOG.log(
          Level.WARNING,
          "{0}. Without ringhold.tls-dir the setting has no effect, and all connections are without TLS. Correct or remove it, or the node will not start once it has certificates",
          e.why());
    }
  }
}
