package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.Transaction;
import io.ringhold.server.request.Transaction.In;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnWrite;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Serves `POST txn`: a transaction that atomically checks, reads and writes keys of any shards.
record TxnEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  private static final List<String> CONDITIONS =
      List.of("if_absent", "if_version", "if_value", "if_value_base64", "if_held");

  @Override
  public ApiResponse answer(ApiRequest request) {
    Requests requests = nodes.requests();
    Transaction asked = transaction(request, requests.nowMs().getAsLong());
    Transaction.Done done = Result.await(requests.transact(request.caller(), asked)).orThrow();
    return ApiResponse.json(
        Map.of(
            "transaction", done.id(),
            "reads", done.reads().stream().map(EntryJson::of).toList(),
            "versions", done.writes().versions(),
            "existed", done.writes().eachExisted(),
            "receipts", done.writes().receipts().stream().map(ApiResponse::text).toList()));
  }

  static Transaction transaction(ApiRequest request, long nowMs) {
    var body = JsonFields.of(request.json(), "the body", "checks", "reads", "writes");
    return new Transaction(
        body.list("checks").stream().map(json -> check(json, request)).toList(),
        body.list("reads").stream().map(json -> read(json, request)).toList(),
        body.list("writes").stream().map(json -> write(json, request)).toList(),
        request.identity(nowMs));
  }

  private static In<TxnCondition> check(JsonText json, ApiRequest request) {
    if (json.members().containsKey("if_count")) {
      JsonFields range = item(json, "a check of a range", List.of("end", "end_base64", "if_count"));
      long count = range.number("if_count");
      if (count < 0 || count > Integer.MAX_VALUE) {
        throw HttpErrors.invalid("'if_count' must be a number of keys, not " + count);
      }
      return new In<>(
          keyspace(range, request),
          new TxnCondition.IfCount(range.bytes("key"), range.bytes("end"), (int) count));
    }
    JsonFields check = item(json, "a check", CONDITIONS);
    Bytes key = check.bytes("key");
    List<String> given = CONDITIONS.stream().filter(check.members()::containsKey).toList();
    if (given.size() != 1 || (given.contains("if_absent") && !check.flag("if_absent"))) {
      throw HttpErrors.invalid(
          "a check needs exactly one of if_absent (true), if_version, if_value, if_held and if_count");
    }
    TxnCondition condition =
        switch (given.getFirst()) {
          case "if_absent" -> new TxnCondition.IfAbsent(key);
          case "if_version" -> new TxnCondition.IfVersion(key, check.positive("if_version"));
          case "if_held" -> new TxnCondition.IfHeld(key, check.positive("if_held"));
          default -> new TxnCondition.IfValue(key, check.value("if_value"));
        };
    return new In<>(keyspace(check, request), condition);
  }

  private static In<Bytes> read(JsonText json, ApiRequest request) {
    JsonFields read = item(json, "a read", List.of());
    return new In<>(keyspace(read, request), read.bytes("key"));
  }

  private static In<TxnWrite> write(JsonText json, ApiRequest request) {
    Map<String, JsonText> members = json.distinctMembers();
    if (members.size() == 1 && members.get("put") instanceof JsonText inner) {
      JsonFields put = item(inner, "a put", List.of("value", "value_base64", "ttl_ms"));
      return new In<>(
          keyspace(put, request),
          new TxnWrite.Put(put.bytes("key"), put.value("value"), put.positive("ttl_ms")));
    }
    if (members.size() == 1 && members.get("delete") instanceof JsonText inner) {
      JsonFields delete = item(inner, "a delete", List.of());
      return new In<>(keyspace(delete, request), new TxnWrite.Delete(delete.bytes("key")));
    }
    if (members.size() == 1 && members.get("increment") instanceof JsonText inner) {
      JsonFields add = item(inner, "an increment", List.of("by", "ttl_ms"));
      return new In<>(
          keyspace(add, request),
          new TxnWrite.Increment(add.bytes("key"), add.number("by"), add.positive("ttl_ms")));
    }
    if (members.size() == 1 && members.get("expire") instanceof JsonText inner) {
      JsonFields expire = item(inner, "an expire", List.of("ttl_ms"));
      return new In<>(
          keyspace(expire, request),
          new TxnWrite.SetTtl(expire.bytes("key"), expire.requiredPositive("ttl_ms")));
    }
    if (members.size() == 1 && members.get("persist") instanceof JsonText inner) {
      JsonFields persist = item(inner, "a persist", List.of());
      return new In<>(keyspace(persist, request), new TxnWrite.SetTtl(persist.bytes("key"), 0));
    }
    throw HttpErrors.invalid(
        "a write must be an object with one member: put, delete, increment, expire or persist");
  }

  private static JsonFields item(JsonText json, String what, List<String> own) {
    Stream<String> known = Stream.concat(Stream.of("keyspace", "key", "key_base64"), own.stream());
    return JsonFields.of(json, what, known.toArray(String[]::new));
  }

  private static String keyspace(JsonFields item, ApiRequest request) {
    String own = item.name("keyspace");
    return own.isEmpty() ? request.keyspace() : own;
  }
}
