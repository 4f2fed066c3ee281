package io.ringhold.server.boot;

import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.membership.ConfiguredMember;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/// Keeps a node that serves callers without a login off the network, unless
/// `ringhold.allow-unauthenticated` opens it. If its settings need the network, it does not start:
/// on loopback it would look healthy, and nobody would reach it.
///
/// @param effective all settings, including those of Quarkus
record ExposureCheck(ServerConfig config, Config effective, Resolver resolver) {
  /// Those of Quarkus follow the first one, but each can also be set by itself.
  private static final List<String> HOST_SETTINGS =
      List.of(
          "ringhold.host",
          "quarkus.grpc.server.host",
          "quarkus.http.host",
          "quarkus.management.host");

  interface Resolver {
    InetAddress resolve(String host) throws UnknownHostException;
  }

  /// Takes the values of the three settings, or null for one that is not set.
  static boolean isLoopbackOnly(
      @Nullable String tlsDir, @Nullable String plaintext, @Nullable String allowUnauthenticated) {
    boolean authenticatesAll =
        tlsDir != null
            && !tlsDir.isBlank()
            && (plaintext == null || plaintext.equalsIgnoreCase("refuse"));
    return !authenticatesAll && !"true".equals(allowUnauthenticated);
  }

  void run() throws StartRefused {
    if (!List.of("true", "false").contains(config.allowUnauthenticated())) {
      throw new StartRefused(
          "ringhold.allow-unauthenticated is '%s'. Set RINGHOLD_ALLOW_UNAUTHENTICATED to true or false"
              .formatted(config.allowUnauthenticated()));
    }
    if (!isLoopbackOnly(
        config.tlsDir().orElse(null), config.plaintext(), config.allowUnauthenticated())) {
      return;
    }
    for (String setting : HOST_SETTINGS) {
      String host = effective.getOptionalValue(setting, String.class).orElse("0.0.0.0");
      if (!isLoopback(host)) {
        throw refusal("%s is %s".formatted(setting, host));
      }
    }
    NodeSettings settings = NodeSettings.of(config);
    // Many machines resolve their own name to loopback, so the addresses of the others count too.
    for (ConfiguredMember member : settings.founders()) {
      requireLoopback(member);
    }
    requireLoopback(settings.self());
    for (String host : settings.self().hosts()) {
      if (resolve(host) instanceof InetAddress own && !own.equals(resolve(config.host()))) {
        throw refusal(
            "the address of %s is %s, but ringhold.host is %s"
                .formatted(settings.node(), host, config.host()));
      }
    }
  }

  private void requireLoopback(ConfiguredMember member) throws StartRefused {
    for (String host : member.hosts()) {
      if (!isLoopback(host)) {
        throw refusal("the address of %s is %s".formatted(member.name(), host));
      }
    }
  }

  private boolean isLoopback(String host) {
    return resolve(host) instanceof InetAddress address && address.isLoopbackAddress();
  }

  private @Nullable InetAddress resolve(String host) {
    try {
      return resolver.resolve(host);
    } catch (UnknownHostException _) {
      return null;
    }
  }

  private StartRefused refusal(String need) {
    boolean hasCertificates = config.tlsDir().isPresent();
    return new StartRefused(
        "%s, and a node %s listens on loopback only, because it asks nobody for a login. It has not started, and its data is untouched. Either %s, or set RINGHOLD_ALLOW_UNAUTHENTICATED=true to let everybody who reaches it read and change all data"
            .formatted(
                need,
                hasCertificates
                    ? "with ringhold.plaintext=" + config.plaintext()
                    : "without certificates",
                hasCertificates
                    ? "remove RINGHOLD_PLAINTEXT"
                    : "give it certificates with RINGHOLD_TLS_DIR"));
  }
}
