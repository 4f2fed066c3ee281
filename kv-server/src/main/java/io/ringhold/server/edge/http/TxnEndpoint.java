package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Transaction;
import io.ringhold.server.request.Transaction.In;
import io.ringhold.txn.Condition;
import io.ringhold.txn.Write;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks, reads and writes of any keys, in one step.
record TxnEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  private static final List<String> CONDITIONS =
      List.of("if_absent", "if_version", "if_value", "if_value_base64", "if_held");

  @Override
  public Reply answer(Request request) {
    request.refuse("Put if_version or if_absent into the checks", "If-Match", "If-None-Match");
    Requests requests = nodes.requests();
    Transaction asked = transaction(request, requests.nowMs().getAsLong());
    Transaction.Done done = requests.transact(request.caller(), asked).join().orThrow();
    return Reply.json(
        Map.of(
            "transaction", done.id(),
            "reads", done.reads().stream().map(Entries::of).toList(),
            "versions", done.writes().versions(),
            "existed", done.writes().eachExisted(),
            "receipts", done.writes().receipts().stream().map(Reply::text).toList()));
  }

  static Transaction transaction(Request request, long nowMs) {
    var body = Fields.of(request.json(), "the body", "checks", "reads", "writes");
    return new Transaction(
        body.list("checks").stream().map(json -> check(json, request)).toList(),
        body.list("reads").stream().map(json -> read(json, request)).toList(),
        body.list("writes").stream().map(json -> write(json, request)).toList(),
        request.identity(nowMs));
  }

  private static In<Condition> check(JsonText json, Request request) {
    if (json.members().containsKey("if_count")) {
      Fields range = item(json, "a check of a range", List.of("end", "end_base64", "if_count"));
      long count = range.number("if_count");
      if (count < 0 || count > Integer.MAX_VALUE) {
        throw Problems.invalid("'if_count' must be a number of keys, not " + count);
      }
      return new In<>(
          keyspace(range, request),
          new Condition.IfCount(range.bytes("key"), range.bytes("end"), (int) count));
    }
    Fields check = item(json, "a check", CONDITIONS);
    Bytes key = check.bytes("key");
    List<String> given = CONDITIONS.stream().filter(check.members()::containsKey).toList();
    if (given.size() != 1 || (given.contains("if_absent") && !check.flag("if_absent"))) {
      throw Problems.invalid(
          "a check needs exactly one of if_absent (true), if_version, if_value, if_held and if_count");
    }
    Condition condition =
        switch (given.getFirst()) {
          case "if_absent" -> new Condition.IfAbsent(key);
          case "if_version" -> new Condition.IfVersion(key, check.positive("if_version"));
          case "if_held" -> new Condition.IfHeld(key, check.positive("if_held"));
          default -> new Condition.IfValue(key, check.value("if_value"));
        };
    return new In<>(keyspace(check, request), condition);
  }

  private static In<Bytes> read(JsonText json, Request request) {
    Fields read = item(json, "a read", List.of());
    return new In<>(keyspace(read, request), read.bytes("key"));
  }

  private static In<Write> write(JsonText json, Request request) {
    Map<String, JsonText> members = json.members();
    if (members.size() == 1 && members.get("put") instanceof JsonText inner) {
      Fields put = item(inner, "a put", List.of("value", "value_base64", "ttl_ms"));
      return new In<>(
          keyspace(put, request),
          new Write.Put(put.bytes("key"), put.value("value"), put.positive("ttl_ms")));
    }
    if (members.size() == 1 && members.get("delete") instanceof JsonText inner) {
      Fields delete = item(inner, "a delete", List.of());
      return new In<>(keyspace(delete, request), new Write.Delete(delete.bytes("key")));
    }
    if (members.size() == 1 && members.get("increment") instanceof JsonText inner) {
      Fields add = item(inner, "an increment", List.of("by", "ttl_ms"));
      return new In<>(
          keyspace(add, request),
          new Write.Increment(add.bytes("key"), add.number("by"), add.positive("ttl_ms")));
    }
    if (members.size() == 1 && members.get("expire") instanceof JsonText inner) {
      Fields expire = item(inner, "an expire", List.of("ttl_ms"));
      return new In<>(
          keyspace(expire, request),
          new Write.SetTtl(expire.bytes("key"), expire.requiredPositive("ttl_ms")));
    }
    if (members.size() == 1 && members.get("persist") instanceof JsonText inner) {
      Fields persist = item(inner, "a persist", List.of());
      return new In<>(keyspace(persist, request), new Write.SetTtl(persist.bytes("key"), 0));
    }
    throw Problems.invalid(
        "a write must be an object with one member: put, delete, increment, expire or persist");
  }

  private static Fields item(JsonText json, String what, List<String> own) {
    Stream<String> known = Stream.concat(Stream.of("keyspace", "key", "key_base64"), own.stream());
    return Fields.of(json, what, known.toArray(String[]::new));
  }

  private static String keyspace(Fields item, Request request) {
    String own = item.text("keyspace");
    return own.isEmpty() ? request.keyspace() : own;
  }
}
