package io.ringhold.server.edge.http;

import static io.ringhold.server.edge.http.Route.CONTEXT;
import static io.ringhold.server.failure.BlockingTask.await;

import io.ringhold.available.Change;
import io.ringhold.available.ConflictPolicy;
import io.ringhold.available.Mode;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.AvailableWrite;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.SiblingValues;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// HTTP endpoints for one key of an AVAILABLE keyspace, which can have concurrent values.
record AvailableKeyEndpoints(NodeHolder nodes) {
  /// Whether this class serves the request: it has no STRONG-only option, and it names an AVAILABLE
  /// keyspace or has an AVAILABLE-only option. Throws if it has options of both kinds.
  boolean takes(ApiRequest request) throws InterruptedException {
    if (Stream.of("ttl", "fence", "attach", "level", "pointer").anyMatch(request::isGiven)
        || Stream.of("If-Match", "If-None-Match", "Idempotency-Key").anyMatch(request::has)) {
      if (asksForSiblings(request)) {
        throw Errors.wrongMode(
            "the request mixes what only STRONG keyspaces have with what only AVAILABLE ones have; nothing was done");
      }
      return false;
    }
    return asksForSiblings(request) || keyspace(request).mode() == Mode.AVAILABLE;
  }

  /// Whether this node knows, without asking the meta group, that the request is for a STRONG key.
  boolean isSurelyStrong(ApiRequest request) {
    return !asksForSiblings(request)
        && nodes.requests().keyspaces().find(request.keyspace()).orElse(null)
            instanceof Keyspace known
        && known.mode() == Mode.STRONG;
  }

  private static boolean asksForSiblings(ApiRequest request) {
    return request.has(CONTEXT) || Stream.of("r", "w", "replace").anyMatch(request::isGiven);
  }

  private Keyspace keyspace(ApiRequest request) throws InterruptedException {
    return nodes.requests().keyspaces().named(request.caller(), request.keyspace());
  }

  ApiResponse get(ApiRequest request) throws InterruptedException {
    SiblingValues found =
        await(
            nodes
                .requests()
                .getValues(
                    request.caller(), request.keyspace(), request.key(), quorum(request, "r")));
    if (found.all().isEmpty()) {
      throw KeyEndpoints.notFound(request.key());
    }
    if (keyspace(request).available() instanceof AvailableLayout available
        && available.policy() == ConflictPolicy.ADD_WINS_SET) {
      return all(200, found);
    }
    return found.all().size() > 1
        ? all(300, found)
        : KeyEndpoints.whole(found.all().getFirst()).with(CONTEXT, found.context());
  }

  ApiResponse put(ApiRequest request, Bytes value) {
    return update(request, new Change.Put(value, VersionVector.EMPTY));
  }

  ApiResponse delete(ApiRequest request) {
    return update(request, new Change.Delete(VersionVector.EMPTY));
  }

  /// Serves `POST kv/KEY`: increments a counter, or adds an element to a set or removes one.
  ApiResponse post(ApiRequest request) throws InterruptedException {
    if (request.isGiven("increment") && keyspace(request).mode() == Mode.STRONG) {
      throw Errors.wrongMode(
          "in a STRONG keyspace, send this to /api/v1/counters/KEY; nothing was done");
    }
    if (Stream.of("increment", "add", "remove").filter(request::isGiven).count() != 1) {
      throw HttpErrors.invalid(
          "give one of the parameters increment, add and remove. To store a value, use PUT");
    }
    if (request.isGiven("add")) {
      return update(request, new Change.Add(request.bytes("add")));
    }
    if (request.isGiven("remove")) {
      return update(request, new Change.Remove(request.bytes("remove"), VersionVector.EMPTY));
    }
    return update(request, new Change.Increment(request.increment()));
  }

  private ApiResponse update(ApiRequest request, Change change) {
    if (change.removes() && request.has(CONTEXT) && request.header(CONTEXT).isEmpty()) {
      throw HttpErrors.invalid(
          "the header %s is empty; nothing was deleted. Send the context that you read, or leave it out to delete what the key has now"
              .formatted(CONTEXT));
    }
    var update =
        new AvailableWrite(
            request.keyspace(),
            request.key(),
            change,
            request.header(CONTEXT),
            request.flag("replace"),
            quorum(request, "w"));
    return all(200, Result.await(nodes.requests().update(request.caller(), update)).orThrow());
  }

  private static int quorum(ApiRequest request, String name) {
    if (request.isGiven(name) && !request.text(name).matches("[1-9]\\d{0,3}")) {
      throw HttpErrors.invalid(name + " must be a number of replicas, from 1 to N");
    }
    return request.isGiven(name) ? Integer.parseInt(request.text(name)) : 0;
  }

  private static ApiResponse all(int status, SiblingValues values) {
    var json =
        new TreeMap<>(
            Map.of("values", EntryJson.values(values.all()), "context", values.context()));
    return ApiResponse.of(status, ApiResponse.JSON, ApiResponse.line(json))
        .with(CONTEXT, values.context());
  }
}
