package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.server.wire.Errors;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.regex.Pattern;

/// Keeps the pages of other sites out. A cluster on a laptop asks for no login, and every open page
/// can send requests to it.
final class Browsers {
  private static final Pattern LOOPBACK =
      Pattern.compile("(localhost|127(\\.\\d+){3}|\\[?::1]?)(:\\d+)?");

  private Browsers() {}

  static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host).matches();
  }

  static void protect(HttpServerResponse response) {
    response
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader(
            "Content-Security-Policy",
            "default-src 'self'; img-src 'self' data:; frame-ancestors 'none'");
  }

  static void requireOwnPage(HttpServerRequest request, boolean isOnLoopback) {
    String host = requireNonNullElse(request.getHeader("Host"), "localhost");
    // Another site can point its own name at 127.0.0.1 (DNS rebinding).
    if (isOnLoopback && !isLoopback(host)) {
      throw Errors.denied("this node listens on loopback; call it localhost or 127.0.0.1");
    }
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
