package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNullElse;

import io.quarkus.vertx.http.ManagementInterface;
import io.ringhold.server.failure.Failure;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/// Applies the [HostAllowlist] to the management port, whose metrics and health ask for no login.
@Singleton
class ManagementHostGuard {
  private static final int BEFORE_ALL_ROUTES = -11;

  private final HostAllowlist names;

  ManagementHostGuard(
      @ConfigProperty(name = "quarkus.management.host") String host,
      @ConfigProperty(name = "ringhold.http-hosts") Optional<List<String>> listed,
      @ConfigProperty(name = "kubernetes.service.host") Optional<String> kubernetes) {
    this.names = new HostAllowlist(host, listed.orElse(List.of()), kubernetes.isPresent());
  }

  void register(@Observes ManagementInterface management) {
    management.router().route().order(BEFORE_ALL_ROUTES).handler(this::check);
  }

  private void check(RoutingContext context) {
    HttpServerRequest request = context.request();
    try {
      // With TLS the browser itself refuses another site's name, because the certificate lacks it.
      if (!request.isSSL()) {
        String host = requireNonNullElse(request.getHeader("Host"), "localhost");
        names.require(host, request.localAddress().hostAddress(), false);
      }
    } catch (Failure e) {
      HttpErrors.send(context.response(), 403, e);
      return;
    }
    context.next();
  }
}
