package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quarkus.grpc.GrpcService;
import io.quarkus.vertx.http.ManagementInterface;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.server.edge.admin.AdminService;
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
import org.eclipse.microprofile.config.inject.ConfigProperty;

/// The table of all endpoints.
@Singleton
class HttpApi {
  static final String ROOT = "/api/v1/";

  /// Before Quarkus' limit on bodies, which refuses without saying why.
  private static final int ORDER = -10;

  private final HttpCalls calls;
  private final HostNames names;
  private final Timing timing;

  /// By path, then by method. A star stands for the rest of the path.
  private final Map<String, Map<String, Endpoint>> endpoints = new HashMap<>();

  HttpApi(
      NodeHolder nodes,
      HttpCalls calls,
      @GrpcService AdminService admin,
      @ConfigProperty(name = "quarkus.http.host") String host,
      @ConfigProperty(name = "ringhold.http-hosts") Optional<List<String>> listed,
      @ConfigProperty(name = "kubernetes.service.host") Optional<String> kubernetes,
      Timing timing) {
    this.timing = timing;
    this.calls = calls;
    this.names = new HostNames(host, listed.orElse(List.of()), kubernetes.isPresent());
    var siblings = new SiblingEndpoints(nodes);
    var keys = new KeyEndpoints(nodes, siblings);
    var cluster = new ClusterEndpoints(nodes, admin);
    add(
        "GET",
        "kv/*",
        new Endpoint(KvGrpc.getGetMethod(), keys::get, "key", "keyspace", "level", "pointer", "r"));
    add(
        "PUT",
        "kv/*",
        new Endpoint(
            KvGrpc.getPutMethod(), keys::put, "key", "keyspace", "ttl", "fence", "w", "replace"));
    add(
        "POST",
        "kv/*",
        new Endpoint(
            KvGrpc.getUpdateMethod(),
            siblings::post,
            "key",
            "keyspace",
            "w",
            "increment",
            "add",
            "remove"));
    add("PATCH", "kv/*", new Endpoint(KvGrpc.getPutMethod(), keys::patch, "key", "keyspace"));
    add(
        "DELETE",
        "kv/*",
        new Endpoint(KvGrpc.getDeleteMethod(), keys::delete, "key", "keyspace", "fence", "w"));
    add(
        "POST",
        "kv/batch",
        new Endpoint(KvGrpc.getBatchMethod(), new BatchEndpoint(nodes), "keyspace"));
    add(
        "GET",
        "kv/range",
        new Endpoint(
            KvGrpc.getScanMethod(),
            new RangeEndpoint(nodes),
            "keyspace",
            "level",
            "prefix",
            "from",
            "to",
            "reverse",
            "limit",
            "cursor",
            "keys_only"));
    add(
        "GET",
        "watch",
        new Endpoint(
            KvGrpc.getWatchMethod(),
            new WatchEndpoint(nodes),
            "keyspace",
            "prefix",
            "from",
            "to",
            "position",
            "after",
            "old_values"));
    add("POST", "sql", new Endpoint(KvGrpc.getSqlMethod(), new SqlEndpoint(nodes)));
    add("GET", "stats", new Endpoint(AdminGrpc.getStatusMethod(), _ -> cluster.stats()));
    add("GET", "health", new Endpoint(AdminGrpc.getHealthMethod(), _ -> cluster.health()));
    add("GET", "cluster", new Endpoint(AdminGrpc.getClusterMethod(), _ -> cluster.describe()));
    add("GET", "keyspaces", new Endpoint(AdminGrpc.getClusterMethod(), _ -> cluster.keyspaces()));
    add(
        "PUT",
        "keyspaces/*",
        new Endpoint(AdminGrpc.getCreateKeyspaceMethod(), cluster::createKeyspace));
    add(
        "DELETE",
        "keyspaces/*",
        new Endpoint(AdminGrpc.getDropKeyspaceMethod(), cluster::dropKeyspace));
    add("PUT", "drains/*", new Endpoint(AdminGrpc.getDrainNodeMethod(), cluster::drain));
    add("DELETE", "drains/*", new Endpoint(AdminGrpc.getUndrainNodeMethod(), cluster::undrain));
  }

  private void add(String method, String path, Endpoint endpoint) {
    endpoints.computeIfAbsent(path, _ -> new TreeMap<>()).put(method, endpoint);
  }

  void register(@Observes Router router) {
    router
        .route()
        .order(ORDER)
        .handler(HttpApi::requireReading)
        .handler(context -> {
          Browsers.protect(context.response());
          // The raw path: `a//b` and `a/../b` are keys like any other.
          if (requireNonNullElse(context.request().path(), "").startsWith(ROOT)) {
            serve(context.request());
          } else {
            context.next();
          }
        });
  }

  void guard(@Observes ManagementInterface management) {
    management.router().route().order(ORDER).handler(HttpApi::requireReading);
  }

  /// A client that sends requests and reads no replies would fill the memory with them.
  private static void requireReading(RoutingContext context) {
    if (context.response().writeQueueFull()) {
      Exchange.abort(context.request());
    } else {
      context.next();
    }
  }

  private void serve(HttpServerRequest http) {
    var exchange = new Exchange(http, timing.stall());
    try {
      Browsers.requireOwnPage(http, names);
      Endpoint endpoint = find(http);
      exchange.begin(
          endpoint,
          calls.begin(
              ((ConnectionBase) http.connection()).channel(),
              http.getHeader("Authorization"),
              endpoint.counterpart(),
              () -> Exchange.abort(http)));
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
      throw Errors.invalid(
          Problems.UNKNOWN_PATH, "there is no such path; /api.html lists all of them");
    }
    Endpoint endpoint =
        methods.get(http.method().equals(HttpMethod.HEAD) ? "GET" : http.method().name());
    if (endpoint == null) {
      String allowed = String.join(", ", methods.keySet());
      http.response().putHeader("Allow", allowed);
      throw Errors.invalid(Problems.WRONG_METHOD, "this path takes only " + allowed);
    }
    return endpoint;
  }
}
