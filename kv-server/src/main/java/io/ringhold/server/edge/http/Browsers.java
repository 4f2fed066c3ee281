package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.server.failure.Errors;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

/// Keeps the pages of other sites out. A cluster on a laptop asks for no login, and every open page
/// can send requests to it.
final class Browsers {
  private Browsers() {}

  static void protect(HttpServerResponse response) {
    response
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader(
            "Content-Security-Policy",
            "default-src 'self'; img-src 'self' data:; frame-ancestors 'none'");
  }

  static void requireOwnPage(HttpServerRequest request, HostNames names) {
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
