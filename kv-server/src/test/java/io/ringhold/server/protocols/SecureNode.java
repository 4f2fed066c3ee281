package io.ringhold.server.protocols;

import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.ringhold.fixtures.Authority;
import io.ringhold.fixtures.Issuer;
import io.ringhold.server.disk.InitFile;
import io.ringhold.server.raft.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster of one node with certificates, on an empty disk and on ports that are free. It keeps
/// the timeouts of production: with shorter ones a pause of this JVM would cost it its leaderships.
public final class SecureNode implements QuarkusTestResourceLifecycleManager {
  static final Authority AUTHORITY = new Authority();
  static final Issuer ISSUER = new Issuer();

  private @Nullable Path root;

  @Override
  public Map<String, String> start() {
    try {
      root = Files.createTempDirectory("ringhold-one-node");
      Path files = Files.createDirectory(root.resolve("tls"));
      Files.writeString(files.resolve("ca.crt"), AUTHORITY.pem());
      Files.writeString(files.resolve("issuers.json"), ISSUER.file());
      certify(files, "tls", "uri:ringhold://local/node,ip:127.0.0.1");
      certify(files, "admin", "uri:ringhold://local/admin");
      InitFile.create(root.resolve("data"));
      String grpcPort = freePort();
      return Map.ofEntries(
          Map.entry("ringhold.data-dir", root.resolve("data").toString()),
          Map.entry("ringhold.tls-dir", files.toString()),
          Map.entry("ringhold.host", "127.0.0.1"),
          Map.entry("ringhold.shards", "4"),
          Map.entry("ringhold.raft-port", freePort()),
          Map.entry("ringhold.grpc-port", grpcPort),
          Map.entry("quarkus.grpc.server.test-port", grpcPort),
          Map.entry("quarkus.http.test-ssl-port", freePort()),
          Map.entry("quarkus.management.test-port", freePort()),
          // Thousands of audit lines would bury a failure. The tests read them in NodeLog.
          Map.entry("quarkus.log.console.level", "WARN"));
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Writes `NAME.crt` and `NAME.key`.
  static void certify(Path files, String name, String names)
      throws IOException, GeneralSecurityException {
    Authority.Identity identity = AUTHORITY.identity(names);
    Files.writeString(files.resolve(name + ".crt"), identity.certificate());
    Files.writeString(files.resolve(name + ".key"), identity.key());
  }

  private static String freePort() {
    return Integer.toString(FreePorts.nextApart());
  }

  @Override
  public void stop() {
    if (root == null) {
      return;
    }
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
