package io.ringhold.server;

import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.time.Timing;
import io.ringhold.server.tls.Certificates;
import io.ringhold.server.tls.Plaintext;
import io.ringhold.server.tokens.TokenIssuers;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Optional;

/// Reads the node's certificates, if it shall have some, and whose tokens it believes, before
/// anybody can connect.
@ApplicationScoped
public class CertificateSource {
  @Produces
  @Singleton
  TokenIssuers issuers(ServerConfig config, Timing timing) {
    return new TokenIssuers(
        config.tlsDir().map(directory -> Path.of(directory, "issuers.json")), timing);
  }

  @Produces
  @Singleton
  Optional<Certificates> certificates(ServerConfig config, Timing timing) {
    return config
        .tlsDir()
        .map(directory -> {
          try {
            return new Certificates(
                Path.of(directory), config.cluster(), Plaintext.of(config.plaintext()), timing);
          } catch (StartRefused e) {
            System.err.println("ringhold: " + e.why());
            System.exit(Startup.EXIT_REFUSED);
            throw new IllegalStateException(e);
          }
        });
  }
}
