package io.ringhold.server.edge.http;

import io.ringhold.api.v1.GetSiblingsRequest;
import io.ringhold.api.v1.Siblings;
import io.ringhold.api.v1.UpdateRequest;
import io.ringhold.available.Mode;
import io.ringhold.available.Policy;
import io.ringhold.server.cluster.Available;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.CallMemory;
import io.ringhold.server.edge.kv.AvailableCalls;
import io.ringhold.server.edge.kv.Keyspaces;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.wire.Errors;
import io.ringhold.server.wire.Responses;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// One key of an AVAILABLE keyspace.
record SiblingEndpoints(NodeHolder nodes) {
  private static final String CONTEXT = "Ringhold-Context";

  /// Whether a request is meant for this class. One that asks for what only STRONG keyspaces have
  /// is not: the calls of [KeyEndpoints] refuse it and say why.
  boolean takes(Request request) throws InterruptedException {
    if (Stream.of("ttl", "fence", "level", "pointer").anyMatch(request::isGiven)
        || Stream.of("If-Match", "If-None-Match", "Idempotency-Key").anyMatch(request::has)) {
      if (asksForSiblings(request)) {
        throw Errors.wrongMode(
            "the request mixes what only STRONG keyspaces have with what only AVAILABLE ones have; nothing was done");
      }
      return false;
    }
    return asksForSiblings(request) || keyspace(request).mode() == Mode.AVAILABLE;
  }

  private static boolean asksForSiblings(Request request) {
    return request.has(CONTEXT) || Stream.of("r", "w", "replace").anyMatch(request::isGiven);
  }

  private Keyspace keyspace(Request request) throws InterruptedException {
    return Keyspaces.named(nodes.serving(), request.keyspace());
  }

  Reply get(Request request) throws InterruptedException {
    var get =
        GetSiblingsRequest.newBuilder()
            .setKeyspace(request.keyspace())
            .setKey(request.key())
            .setR(quorum(request, "r"))
            .build();
    CallMemory memory = CallMemory.current();
    Siblings found = memory.answer(0, () -> memory.grows(AvailableCalls.get(nodes.serving(), get)));
    if (found.getValuesCount() == 0) {
      throw KeyEndpoints.notFound(get.getKey());
    }
    if (keyspace(request).available() instanceof Available available
        && available.policy() == Policy.ADD_WINS_SET) {
      return all(200, found);
    }
    return found.getValuesCount() > 1
        ? all(300, found)
        : KeyEndpoints.whole(found.getValues(0)).with(CONTEXT, found.getContext());
  }

  Reply put(Request request) throws InterruptedException {
    return update(
        request,
        UpdateRequest.newBuilder()
            .setPut(Responses.wrap(request.body()))
            .setReplace(request.flag("replace")));
  }

  Reply delete(Request request) throws InterruptedException {
    return update(request, UpdateRequest.newBuilder().setDelete(true));
  }

  /// Changes a counter or a set.
  Reply post(Request request) throws InterruptedException {
    request.refuse("A retry is another write", "Idempotency-Key", "If-Match", "If-None-Match");
    if (Stream.of("increment", "add", "remove").filter(request::isGiven).count() != 1) {
      throw Problems.invalid("give one of the parameters increment, add and remove");
    }
    var update = UpdateRequest.newBuilder();
    if (request.isGiven("add")) {
      update.setAdd(request.bytes("add"));
    } else if (request.isGiven("remove")) {
      update.setRemove(request.bytes("remove"));
    } else if (request.text("increment").matches("-?\\d{1,18}")) {
      update.setIncrement(Long.parseLong(request.text("increment")));
    } else {
      throw Problems.invalid("increment must be a whole number");
    }
    return update(request, update);
  }

  private Reply update(Request request, UpdateRequest.Builder update) throws InterruptedException {
    update
        .setKeyspace(request.keyspace())
        .setKey(request.key())
        .setContext(request.header(CONTEXT))
        .setW(quorum(request, "w"));
    return all(200, AvailableCalls.update(nodes.serving(), update.build()));
  }

  private static int quorum(Request request, String name) {
    if (request.isGiven(name) && !request.text(name).matches("[1-9]\\d{0,3}")) {
      throw Problems.invalid(name + " must be a number of replicas, from 1 to N");
    }
    return request.isGiven(name) ? Integer.parseInt(request.text(name)) : 0;
  }

  private static Reply all(int status, Siblings siblings) {
    var json =
        new TreeMap<>(
            Map.of(
                "values",
                Entries.values(siblings.getValuesList()),
                "context",
                siblings.getContext()));
    return Reply.of(status, Reply.JSON, Reply.line(json)).with(CONTEXT, siblings.getContext());
  }
}
