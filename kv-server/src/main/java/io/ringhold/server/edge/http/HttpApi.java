package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.grpc.MethodDescriptor;
import io.quarkus.vertx.http.ManagementInterface;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.v1.KvGrpc;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/// The router of the HTTP API: it declares all endpoints, and dispatches each request to one.
@Singleton
class HttpApi {
  static final String ROOT = "/api/v1/";

  /// The routes' priority: they run before Quarkus' body limit, which refuses without saying why.
  private static final int ORDER = -10;

  /// Matches the paths allowed to reach static files. It replaces Quarkus' disabled URL validation.
  private static final Pattern FILE = Pattern.compile("[\\w./-]+");

  private static final String CLUSTER_ID = "Ringhold-Cluster-Id";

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
    var siblings = new AvailableKeyEndpoints(nodes);
    var keys = new KeyEndpoints(nodes, siblings);
    var many = new ManyKeysEndpoints(nodes);
    var leases = new LeaseEndpoints(nodes);
    var cluster = new ClusterEndpoints(nodes);
    addNonBlocking("GET kv/*?key&keyspace&level&pointer&r", KvGrpc.getGetMethod(), keys::get);
    addNonBlocking(
        "PUT kv/*?key&keyspace&ttl&fence&attach&w&replace", KvGrpc.getPutMethod(), keys::put);
    add("POST kv/*?key&keyspace&w&increment&add&remove", KvGrpc.getUpdateMethod(), siblings::post);
    add("PATCH kv/*?key&keyspace&ttl", KvGrpc.getPutMethod(), keys::patch);
    addNonBlocking("DELETE kv/*?key&keyspace&fence&w", KvGrpc.getDeleteMethod(), keys::delete);
    add("POST kv/batch?keyspace&fence", KvGrpc.getBatchMethod(), new BatchEndpoint(nodes));
    add(
        "GET kv/range?keyspace&level&prefix&from&to&reverse&limit&cursor&keys_only&snapshot",
        KvGrpc.getScanMethod(),
        new RangeEndpoint(nodes));
    add(
        "DELETE kv/range?keyspace&prefix&from&to&all&cursor",
        KvGrpc.getDeleteRangeMethod(),
        many::deleteRange);
    // These paths are not below kv/, where they would hide the keys with these names.
    add("POST txn?keyspace", KvGrpc.getTxnMethod(), new TxnEndpoint(nodes));
    add(
        "GET count?keyspace&level&prefix&from&to&cursor&snapshot",
        KvGrpc.getCountMethod(),
        many::count);
    add("POST keys/get?keyspace&level", KvGrpc.getGetManyMethod(), many::get);
    add("POST keys/delete?keyspace&fence", KvGrpc.getDeleteManyMethod(), many::delete);
    add(
        "POST counters/*?key&keyspace&increment&ttl&fence&attach",
        KvGrpc.getEditMethod(),
        keys::increment);
    add(
        "GET watch?keyspace&key&prefix&from&to&position&after&old_values",
        KvGrpc.getWatchMethod(),
        new WatchEndpoint(nodes));
    add("POST leases/*?key&keyspace&ttl&wait", KvGrpc.getAcquireLeaseMethod(), leases::acquire);
    add("PUT leases/*?key&keyspace&token", KvGrpc.getRenewLeaseMethod(), leases::renew);
    add("DELETE leases/*?key&keyspace&token", KvGrpc.getDeleteMethod(), leases::release);
    add("POST sql", KvGrpc.getSqlMethod(), new SqlEndpoint(nodes));
    add("GET stats?timeline&events&transactions", AdminGrpc.getStatusMethod(), cluster::stats);
    add("GET contents", AdminGrpc.getContentsMethod(), _ -> cluster.contents());
    add("GET locks", AdminGrpc.getLocksMethod(), _ -> cluster.locks());
    add("GET access", AdminGrpc.getAccessMethod(), _ -> cluster.access());
    add("GET health", AdminGrpc.getHealthMethod(), _ -> cluster.health());
    add("GET cluster", AdminGrpc.getClusterMethod(), _ -> cluster.describe());
    add("GET keyspaces", AdminGrpc.getClusterMethod(), _ -> cluster.keyspaces());
    add("PUT keyspaces/*", AdminGrpc.getCreateKeyspaceMethod(), cluster::createKeyspace);
    add("DELETE keyspaces/*", AdminGrpc.getDropKeyspaceMethod(), cluster::dropKeyspace);
    add("PUT drains/*", AdminGrpc.getDrainNodeMethod(), cluster::drain);
    add("DELETE drains/*", AdminGrpc.getUndrainNodeMethod(), cluster::undrain);
    var tree = new TreeEndpoints(nodes);
    add("GET tree?keyspace&prefix&cursor", KvGrpc.getScanMethod(), tree::level);
    add("GET tree/size?keyspace&prefix&cursor", KvGrpc.getScanMethod(), tree::size);
  }

  private void add(String route, MethodDescriptor<?, ?> counterpart, Endpoint.Handler handler) {
    route(route, counterpart, handler);
  }

  private void addNonBlocking(
      String route, MethodDescriptor<?, ?> counterpart, Endpoint.NonBlocking handler) {
    route(route, counterpart, handler);
  }

  /// Registers an endpoint for a `route` such as `GET kv/*?key&level`, which lists all parameters.
  /// It gets the permission, admission control and metrics of the gRPC method `counterpart`.
  private void route(String route, MethodDescriptor<?, ?> counterpart, Endpoint.Responder handler) {
    List<String> words = List.of(route.split("[ ?&]", -1));
    var endpoint = new Endpoint(counterpart, Set.copyOf(words.subList(2, words.size())), handler);
    endpoints.computeIfAbsent(words.get(1), _ -> new TreeMap<>()).put(words.get(0), endpoint);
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
      nodes.clusterId().ifPresent(own -> http.response().putHeader(CLUSTER_ID, own));
      nodes.requireCluster(http.getHeader(CLUSTER_ID));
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
