package io.ringhold.server.edge.http;

import io.ringhold.json.JsonText;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadModifyWrite;
import java.util.List;
import java.util.Map;

/// Serves `POST kv/batch`: several writes, each in the JSON form of a line for `kv batch`.
record BatchEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  private static final String[] PUT_MEMBERS = {
    "key", "key_base64", "value", "value_base64", "if_absent", "if_version", "ttl_ms"
  };

  @Override
  public ApiResponse answer(ApiRequest request) {
    Requests requests = nodes.requests();
    StrongWrite batch = batch(request, requests.nowMs().getAsLong());
    StrongWrite.Done done = Result.await(requests.write(request.caller(), batch)).orThrow();
    List<String> receipts = done.receipts().stream().map(ApiResponse::text).toList();
    return ApiResponse.json(Map.of("versions", done.versions(), "receipts", receipts));
  }

  static StrongWrite batch(ApiRequest request, long nowMs) {
    var body = JsonFields.of(request.json(), "the body", "operations", "scope");
    StrongWrite.Scope scope =
        switch (body.name("scope")) {
          case "", "ATOMIC" -> StrongWrite.Scope.ATOMIC;
          case "PER_SHARD" -> StrongWrite.Scope.PER_SHARD;
          default -> throw HttpErrors.invalid("scope must be ATOMIC or PER_SHARD");
        };
    return new StrongWrite(
        request.keyspace(),
        body.list("operations").stream().map(json -> operation(json, request)).toList(),
        request.identity(nowMs),
        scope);
  }

  private static Operation operation(JsonText json, ApiRequest request) {
    Map<String, JsonText> members = json.distinctMembers();
    if (members.size() == 1 && members.get("put") instanceof JsonText inner) {
      var put = JsonFields.of(inner, "a put", PUT_MEMBERS);
      return new Operation.Put(
          put.bytes("key"),
          put.value("value"),
          request.fenced(condition(put)),
          put.positive("ttl_ms"));
    }
    if (members.size() == 1 && members.get("delete") instanceof JsonText inner) {
      var delete = JsonFields.of(inner, "a delete", "key", "key_base64", "if_version");
      return new Operation.Delete(delete.bytes("key"), request.fenced(condition(delete)));
    }
    if (members.size() == 1 && members.get("increment") instanceof JsonText inner) {
      var add =
          JsonFields.of(
              inner,
              "an increment",
              "key",
              "key_base64",
              "if_absent",
              "if_version",
              "by",
              "ttl_ms");
      return edit(
          add, new ReadModifyWrite.Increment(add.number("by"), add.positive("ttl_ms")), request);
    }
    if (members.size() == 1 && members.get("expire") instanceof JsonText inner) {
      var expire = JsonFields.of(inner, "an expire", "key", "key_base64", "if_version", "ttl_ms");
      return edit(expire, new ReadModifyWrite.Ttl(expire.requiredPositive("ttl_ms")), request);
    }
    if (members.size() == 1 && members.get("persist") instanceof JsonText inner) {
      var persist = JsonFields.of(inner, "a persist", "key", "key_base64", "if_version");
      return edit(persist, new ReadModifyWrite.Ttl(0), request);
    }
    throw HttpErrors.invalid(
        "an operation must be an object with one member: put, delete, increment, expire or persist");
  }

  private static Operation edit(JsonFields edit, ReadModifyWrite rewrite, ApiRequest request) {
    return new Operation.Edit(edit.bytes("key"), rewrite, request.fenced(condition(edit)));
  }

  private static Condition condition(JsonFields operation) {
    long version = operation.positive("if_version");
    boolean absent = operation.flag("if_absent");
    if (absent && version > 0) {
      throw HttpErrors.invalid("give if_absent or if_version, not both");
    }
    return version > 0
        ? new Condition.IfVersion(version)
        : absent ? new Condition.IfAbsent() : new Condition.None();
  }
}
