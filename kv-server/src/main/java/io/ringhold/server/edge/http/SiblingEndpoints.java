package io.ringhold.server.edge.http;

import io.ringhold.available.Change;
import io.ringhold.available.Mode;
import io.ringhold.available.Policy;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Available;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Update;
import io.ringhold.server.request.Values;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// One key of an AVAILABLE keyspace.
record SiblingEndpoints(NodeHolder nodes) {
  private static final String CONTEXT = "Ringhold-Context";

  /// Whether a request is meant for this class. One that asks for what only STRONG keyspaces have
  /// is not: the calls of [KeyEndpoints] refuse it and say why.
  boolean takes(Request request) throws InterruptedException {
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

  /// Whether [#takes] is false, as far as that is known without asking the meta group.
  boolean isSurelyStrong(Request request) {
    return !asksForSiblings(request)
        && nodes.requests().keyspaces().find(request.keyspace()).orElse(null)
            instanceof Keyspace known
        && known.mode() == Mode.STRONG;
  }

  private static boolean asksForSiblings(Request request) {
    return request.has(CONTEXT) || Stream.of("r", "w", "replace").anyMatch(request::isGiven);
  }

  private Keyspace keyspace(Request request) throws InterruptedException {
    return nodes.requests().keyspaces().named(request.caller(), request.keyspace());
  }

  Reply get(Request request) throws InterruptedException {
    Values found =
        nodes
            .requests()
            .getValues(request.caller(), request.keyspace(), request.key(), quorum(request, "r"))
            .orThrow();
    if (found.all().isEmpty()) {
      throw KeyEndpoints.notFound(request.key());
    }
    if (keyspace(request).available() instanceof Available available
        && available.policy() == Policy.ADD_WINS_SET) {
      return all(200, found);
    }
    return found.all().size() > 1
        ? all(300, found)
        : KeyEndpoints.whole(found.all().getFirst()).with(CONTEXT, found.context());
  }

  Reply put(Request request, Bytes value) {
    return update(request, new Change.Put(value, VersionVector.EMPTY));
  }

  Reply delete(Request request) {
    return update(request, new Change.Delete(VersionVector.EMPTY));
  }

  /// Changes a counter or a set.
  Reply post(Request request) throws InterruptedException {
    if (request.isGiven("increment") && keyspace(request).mode() == Mode.STRONG) {
      throw Errors.wrongMode(
          "in a STRONG keyspace, send this to /api/v1/counters/KEY; nothing was done");
    }
    request.refuse("A retry is another write", "Idempotency-Key", "If-Match", "If-None-Match");
    if (Stream.of("increment", "add", "remove").filter(request::isGiven).count() != 1) {
      throw Problems.invalid(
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

  private Reply update(Request request, Change change) {
    var update =
        new Update(
            request.keyspace(),
            request.key(),
            change,
            request.header(CONTEXT),
            request.flag("replace"),
            quorum(request, "w"));
    return all(200, nodes.requests().update(request.caller(), update).orThrow());
  }

  private static int quorum(Request request, String name) {
    if (request.isGiven(name) && !request.text(name).matches("[1-9]\\d{0,3}")) {
      throw Problems.invalid(name + " must be a number of replicas, from 1 to N");
    }
    return request.isGiven(name) ? Integer.parseInt(request.text(name)) : 0;
  }

  private static Reply all(int status, Values values) {
    var json =
        new TreeMap<>(Map.of("values", Entries.values(values.all()), "context", values.context()));
    return Reply.of(status, Reply.JSON, Reply.line(json)).with(CONTEXT, values.context());
  }
}
