package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.server.failure.Errors;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

/// Rejects cross-site browser requests (CSRF) and sets security headers. A cluster on a laptop asks
/// for no login, and every open page can send requests to it.
final class CrossSiteGuard {
  private CrossSiteGuard() {}

  static void protect(HttpServerResponse response) {
    response
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader(
            "Content-Security-Policy",
            "default-src 'self'; img-src 'self' data:; frame-ancestors 'none'");
  }

  static void requireOwnPage(HttpServerRequest request, HostAllowlist names) {
    String host = requireNonNullElse(request.getHeader("Host"), "localhost");
    names.require(host, request.localAddress().hostAddress(), request.isSSL());
    String site = request.getHeader("Sec-Fetch-Site");
    String origin = request.getHeader("Origin");
    boolean isOwn =
        site == null
            ? origin == null || origin.endsWith("://" + host)
            : site.equals("same-origin") || site.equals("none");
    if (!isOwn) {
      throw Errors.denied("a page of another site may not use this API");
    }
  }
}
