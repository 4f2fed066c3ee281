package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quarkus.vertx.http.ManagementInterface;
import io.ringhold.server.edge.calls.HttpCalls;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.time.Timing;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/// The router of the HTTP API: it dispatches each request to one of the [Endpoints].
@Singleton
class HttpApi {
  static final String ROOT = "/api/v1/";

  /// The routes' priority: they run before Quarkus' body limit, which refuses without saying why.
  private static final int ORDER = -10;

  /// Matches the paths allowed to reach static files. It replaces Quarkus' disabled URL validation.
  private static final Pattern FILE = Pattern.compile("[\\w./-]+");

  private final NodeHolder nodes;
  private final HttpCalls calls;
  private final HostAllowlist names;
  private final Timing timing;

  /// The endpoints by path, then by method. A star stands for the rest of the path.
  private final Map<String, Map<String, Endpoint>> endpoints = new HashMap<>();

  HttpApi(
      NodeHolder nodes,
      HttpCalls calls,
      @ConfigProperty(name = "quarkus.http.host") String host,
      @ConfigProperty(name = "ringhold.http-hosts") Optional<List<String>> listed,
      @ConfigProperty(name = "kubernetes.service.host") Optional<String> kubernetes,
      Timing timing) {
    this.nodes = nodes;
    this.timing = timing;
    this.calls = calls;
    this.names = new HostAllowlist(host, listed.orElse(List.of()), kubernetes.isPresent());
    for (Endpoint endpoint : Endpoints.of(nodes)) {
      Route route = endpoint.route();
      endpoints.computeIfAbsent(route.path(), _ -> new TreeMap<>()).put(route.method(), endpoint);
    }
  }

  void register(@Observes Router router) {
    router
        .route()
        .order(ORDER)
        .handler(HttpApi::requireReading)
        .handler(context -> {
          CrossSiteGuard.protect(context.response());
          // The raw path: `a//b` and `a/../b` are keys like any other.
          String path = requireNonNullElse(context.request().path(), "");
          if (path.startsWith(ROOT)) {
            serve(context.request());
          } else if (FILE.matcher(path).matches()) {
            context.next();
          } else {
            context.fail(404);
          }
        })
        .failureHandler(HttpApi::explain);
    router.route().last().handler(context -> context.fail(404));
  }

  /// Answers a routing error (4xx) with a problem document. Quarkus would send a page, or nothing.
  private static void explain(RoutingContext context) {
    int status = context.statusCode();
    if (status / 100 != 4 || context.response().headWritten()) {
      context.next();
      return;
    }
    Failure why =
        status == 404
            ? HttpErrors.unknownPath()
            : HttpErrors.invalid(
                "the URL or a header is wrong, or the header Host is missing; nothing was done");
    HttpErrors.send(context.response(), status, why);
    context.request().resume();
  }

  void guard(@Observes ManagementInterface management) {
    management.router().route().order(ORDER).handler(HttpApi::requireReading);
  }

  /// Closes the connection of a client that sends requests but reads no replies, to bound memory.
  private static void requireReading(RoutingContext context) {
    if (context.response().writeQueueFull()) {
      ApiExchange.abort(context.request());
    } else {
      context.next();
    }
  }

  private void serve(HttpServerRequest http) {
    var exchange = new ApiExchange(http, timing.stall());
    try {
      CrossSiteGuard.requireOwnPage(http, names);
      nodes.clusterId().ifPresent(own -> http.response().putHeader(Route.CLUSTER_ID, own));
      nodes.requireCluster(http.getHeader(Route.CLUSTER_ID));
      Endpoint endpoint = find(http);
      var channel = ((ConnectionBase) http.connection()).channel();
      Runnable abort = () -> ApiExchange.abort(http);
      exchange.begin(endpoint, calls.begin(channel, http.headers(), endpoint.counterpart(), abort));
    } catch (Failure e) {
      exchange.fail(e);
    }
    exchange.readBody();
  }

  private Endpoint find(HttpServerRequest http) {
    String path = requireNonNull(http.path()).substring(ROOT.length());
    Map<String, Endpoint> methods =
        endpoints.getOrDefault(path, endpoints.get(path.substring(0, path.indexOf('/') + 1) + "*"));
    if (methods == null) {
      throw HttpErrors.unknownPath();
    }
    Endpoint endpoint =
        methods.get(http.method().equals(HttpMethod.HEAD) ? "GET" : http.method().name());
    if (endpoint == null) {
      String allowed = String.join(", ", methods.keySet());
      http.response().putHeader("Allow", allowed);
      throw Errors.invalid(HttpErrors.WRONG_METHOD, "this path takes only " + allowed);
    }
    return endpoint;
  }
}
