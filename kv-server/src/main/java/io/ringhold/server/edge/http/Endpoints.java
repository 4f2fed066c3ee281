package io.ringhold.server.edge.http;

import static io.ringhold.server.edge.http.Route.CONTEXT;
import static io.ringhold.server.edge.http.Route.IDEMPOTENCY_KEY;
import static io.ringhold.server.edge.http.Route.IF_MATCH;
import static io.ringhold.server.edge.http.Route.IF_NONE_MATCH;

import io.grpc.MethodDescriptor;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.server.node.NodeHolder;
import java.util.List;
import java.util.stream.Stream;

/// The table of all endpoints of the HTTP API.
final class Endpoints {
  private Endpoints() {}

  static List<Endpoint> of(NodeHolder nodes) {
    return Stream.of(oneKey(nodes), manyKeys(nodes), ranges(nodes), leases(nodes), cluster(nodes))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Endpoint> oneKey(NodeHolder nodes) {
    var siblings = new AvailableKeyEndpoints(nodes);
    var keys = new KeyEndpoints(nodes, siblings);
    return List.of(
        nonBlocking(
            Route.of("GET kv/*?key&keyspace&level&pointer=&r").obeying(IF_MATCH, IF_NONE_MATCH),
            KvGrpc.getGetMethod(),
            keys::get),
        nonBlocking(
            Route.of("PUT kv/*?key&keyspace&ttl&fence&attach&w&replace")
                .withBody()
                .obeying(IF_MATCH, IF_NONE_MATCH, IDEMPOTENCY_KEY, CONTEXT),
            KvGrpc.getPutMethod(),
            keys::put),
        blocking(
            Route.of("POST kv/*?key&keyspace&w&increment&add=&remove=")
                .obeying(CONTEXT)
                .advising(
                    "In an AVAILABLE keyspace a retry is another write. In a STRONG one, use PUT or /api/v1/counters/KEY"),
            KvGrpc.getUpdateMethod(),
            siblings::post),
        blocking(
            Route.of("PATCH kv/*?key&keyspace&ttl")
                .withBody()
                .obeying(IF_MATCH, IF_NONE_MATCH, IDEMPOTENCY_KEY),
            KvGrpc.getPutMethod(),
            keys::patch),
        nonBlocking(
            Route.of("DELETE kv/*?key&keyspace&fence&w")
                .obeying(IF_MATCH, IF_NONE_MATCH, IDEMPOTENCY_KEY, CONTEXT),
            KvGrpc.getDeleteMethod(),
            keys::delete),
        blocking(
            Route.of("POST counters/*?key&keyspace&increment&ttl&fence&attach")
                .obeying(IF_MATCH, IF_NONE_MATCH, IDEMPOTENCY_KEY),
            KvGrpc.getEditMethod(),
            keys::increment));
  }

  /// The newer of these paths are not below kv/, where they would hide the keys with their names.
  private static List<Endpoint> manyKeys(NodeHolder nodes) {
    return List.of(
        blocking(
            Route.of("POST kv/batch?keyspace&fence")
                .withBody()
                .obeying(IDEMPOTENCY_KEY)
                .advising("Put if_version or if_absent into the operations"),
            KvGrpc.getBatchMethod(),
            new BatchEndpoint(nodes)),
        blocking(
            Route.of("POST txn?keyspace")
                .withBody()
                .obeying(IDEMPOTENCY_KEY)
                .advising("Put if_version or if_absent into the checks"),
            KvGrpc.getTxnMethod(),
            new TxnEndpoint(nodes)),
        blocking(
            Route.of("POST keys/get?keyspace&level&steps").withBody().obeying(IDEMPOTENCY_KEY),
            KvGrpc.getGetManyMethod(),
            new GetManyEndpoint(nodes)),
        blocking(
            Route.of("POST keys/delete?keyspace&fence")
                .withBody()
                .obeying(IDEMPOTENCY_KEY)
                .advising("A batch takes conditions"),
            KvGrpc.getDeleteManyMethod(),
            new ManyKeysEndpoints(nodes)::delete),
        blocking(
            Route.of("POST sql?steps")
                .withBody()
                .advising("With WHERE version = ... a change is applied at most once"),
            KvGrpc.getSqlMethod(),
            new SqlEndpoint(nodes)));
  }

  private static List<Endpoint> ranges(NodeHolder nodes) {
    var many = new ManyKeysEndpoints(nodes);
    var tree = new TreeEndpoints(nodes);
    return List.of(
        blocking(
            Route.of(
                "GET kv/range?keyspace&level&prefix=&from=&to=&reverse&limit&cursor=&keys_only&snapshot"),
            KvGrpc.getScanMethod(),
            new RangeEndpoint(nodes)),
        blocking(
            Route.of("DELETE kv/range?keyspace&prefix&from&to&all&cursor=&steps")
                .advising("A retry deletes the keys that are in the range then"),
            KvGrpc.getDeleteRangeMethod(),
            many::deleteRange),
        blocking(
            Route.of("GET count?keyspace&level&prefix=&from=&to=&cursor=&snapshot&steps"),
            KvGrpc.getCountMethod(),
            many::count),
        blocking(
            Route.of("GET watch?keyspace&key&prefix=&from=&to=&position=&after&old_values"),
            KvGrpc.getWatchMethod(),
            new WatchEndpoint(nodes)),
        blocking(
            Route.of("GET tree?keyspace&prefix=&cursor=&snapshot&steps"),
            KvGrpc.getScanMethod(),
            tree::level),
        blocking(
            Route.of("GET tree/size?keyspace&prefix=&cursor=&snapshot&steps"),
            KvGrpc.getScanMethod(),
            tree::size));
  }

  private static List<Endpoint> leases(NodeHolder nodes) {
    var leases = new LeaseEndpoints(nodes);
    return List.of(
        blocking(
            Route.of("POST leases/*?key&keyspace&ttl&wait")
                .withBody()
                .obeying(IDEMPOTENCY_KEY)
                .advising("A lease is given only if its key is absent"),
            KvGrpc.getAcquireLeaseMethod(),
            leases::acquire),
        blocking(
            Route.of("PUT leases/*?key&keyspace&token")
                .advising("The token is the condition, and a second renewal does no harm"),
            KvGrpc.getRenewLeaseMethod(),
            leases::renew),
        blocking(
            Route.of("DELETE leases/*?key&keyspace&token")
                .obeying(IDEMPOTENCY_KEY)
                .advising("The token is the condition"),
            KvGrpc.getDeleteMethod(),
            leases::release));
  }

  private static List<Endpoint> cluster(NodeHolder nodes) {
    var cluster = new ClusterEndpoints(nodes);
    return List.of(
        blocking(
            Route.of("GET stats?timeline&events&transactions"),
            AdminGrpc.getStatusMethod(),
            cluster::stats),
        blocking(Route.of("GET contents"), AdminGrpc.getContentsMethod(), _ -> cluster.contents()),
        blocking(Route.of("GET locks"), AdminGrpc.getLocksMethod(), _ -> cluster.locks()),
        blocking(Route.of("GET access"), AdminGrpc.getAccessMethod(), _ -> cluster.access()),
        blocking(Route.of("GET health"), AdminGrpc.getHealthMethod(), _ -> cluster.health()),
        blocking(Route.of("GET cluster"), AdminGrpc.getClusterMethod(), _ -> cluster.describe()),
        blocking(Route.of("GET keyspaces"), AdminGrpc.getClusterMethod(), _ -> cluster.keyspaces()),
        change("PUT keyspaces/*", AdminGrpc.getCreateKeyspaceMethod(), cluster::createKeyspace),
        change("DELETE keyspaces/*", AdminGrpc.getDropKeyspaceMethod(), cluster::dropKeyspace),
        change("PUT drains/*", AdminGrpc.getDrainNodeMethod(), cluster::drain),
        change("DELETE drains/*", AdminGrpc.getUndrainNodeMethod(), cluster::undrain));
  }

  private static Endpoint change(
      String route, MethodDescriptor<?, ?> counterpart, Endpoint.Handler handler) {
    return blocking(
        Route.of(route).advising("Look at the cluster before you retry"), counterpart, handler);
  }

  private static Endpoint blocking(
      Route route, MethodDescriptor<?, ?> counterpart, Endpoint.Handler handler) {
    return new Endpoint(route, counterpart, handler);
  }

  private static Endpoint nonBlocking(
      Route route, MethodDescriptor<?, ?> counterpart, Endpoint.NonBlocking handler) {
    return new Endpoint(route, counterpart, handler);
  }
}
