package io.ringhold.server.edge.http;

import io.ringhold.json.JsonText;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Write;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Rewrite;
import java.util.List;
import java.util.Map;

/// Several writes. Each is written like a line for `kv batch`.
record BatchEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  private static final String[] PUT_MEMBERS = {
    "key", "key_base64", "value", "value_base64", "if_absent", "if_version", "ttl_ms"
  };

  @Override
  public Reply answer(Request request) {
    request.refuse("Put if_version or if_absent into the operations", "If-Match", "If-None-Match");
    Requests requests = nodes.requests();
    Write batch = batch(request, requests.nowMs().getAsLong());
    Write.Done done = requests.write(request.caller(), batch).join().orThrow();
    List<String> receipts = done.receipts().stream().map(Reply::text).toList();
    return Reply.json(Map.of("versions", done.versions(), "receipts", receipts));
  }

  static Write batch(Request request, long nowMs) {
    var body = Fields.of(request.json(), "the body", "operations", "scope");
    Write.Scope scope =
        switch (body.text("scope")) {
          case "", "ATOMIC" -> Write.Scope.ATOMIC;
          case "PER_SHARD" -> Write.Scope.PER_SHARD;
          default -> throw Problems.invalid("scope must be ATOMIC or PER_SHARD");
        };
    return new Write(
        request.keyspace(),
        body.list("operations").stream().map(json -> operation(json, request)).toList(),
        request.identity(nowMs),
        scope);
  }

  private static Operation operation(JsonText json, Request request) {
    Map<String, JsonText> members = json.members();
    if (members.size() == 1 && members.get("put") instanceof JsonText inner) {
      var put = Fields.of(inner, "a put", PUT_MEMBERS);
      return new Operation.Put(
          put.bytes("key"),
          put.value("value"),
          request.fenced(condition(put)),
          put.positive("ttl_ms"));
    }
    if (members.size() == 1 && members.get("delete") instanceof JsonText inner) {
      var delete = Fields.of(inner, "a delete", "key", "key_base64", "if_version");
      return new Operation.Delete(delete.bytes("key"), request.fenced(condition(delete)));
    }
    if (members.size() == 1 && members.get("increment") instanceof JsonText inner) {
      var add =
          Fields.of(
              inner,
              "an increment",
              "key",
              "key_base64",
              "if_absent",
              "if_version",
              "by",
              "ttl_ms");
      return edit(add, new Rewrite.Increment(add.number("by"), add.positive("ttl_ms")), request);
    }
    if (members.size() == 1 && members.get("expire") instanceof JsonText inner) {
      var expire = Fields.of(inner, "an expire", "key", "key_base64", "if_version", "ttl_ms");
      return edit(expire, new Rewrite.Ttl(expire.requiredPositive("ttl_ms")), request);
    }
    if (members.size() == 1 && members.get("persist") instanceof JsonText inner) {
      var persist = Fields.of(inner, "a persist", "key", "key_base64", "if_version");
      return edit(persist, new Rewrite.Ttl(0), request);
    }
    throw Problems.invalid(
        "an operation must be an object with one member: put, delete, increment, expire or persist");
  }

  private static Operation edit(Fields edit, Rewrite rewrite, Request request) {
    return new Operation.Edit(edit.bytes("key"), rewrite, request.fenced(condition(edit)));
  }

  private static Condition condition(Fields operation) {
    long version = operation.positive("if_version");
    boolean absent = operation.flag("if_absent");
    if (absent && version > 0) {
      throw Problems.invalid("give if_absent or if_version, not both");
    }
    return version > 0
        ? new Condition.IfVersion(version)
        : absent ? new Condition.IfAbsent() : new Condition.None();
  }
}
