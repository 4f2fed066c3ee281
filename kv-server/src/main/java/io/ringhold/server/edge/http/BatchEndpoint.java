package io.ringhold.server.edge.http;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.Condition;
import io.ringhold.json.JsonText;
import io.ringhold.server.edge.kv.Batches;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.wire.Responses;
import java.util.List;
import java.util.Map;

/// Several puts and deletes, each written like a line for `kv batch`.
record BatchEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  @Override
  public Reply answer(Request request) throws InterruptedException {
    request.refuse("Put if_version or if_absent into the operations", "If-Match", "If-None-Match");
    BatchRequest.Builder batch = batch(request);
    request.identity(nodes.serving().nowMs()).ifPresent(batch::setIdentity);
    BatchResponse written = Batches.write(nodes.serving(), batch.build());
    return Reply.json(
        Map.of(
            "versions",
            written.getVersionsList(),
            "receipts",
            written.getReceiptsList().stream().map(Reply::text).toList()));
  }

  static BatchRequest.Builder batch(Request request) {
    var body = Fields.of(JsonText.parse(request.body()), "the body", "operations", "scope");
    var batch =
        BatchRequest.newBuilder()
            .setKeyspace(request.keyspace())
            .setScope(
                switch (body.text("scope")) {
                  case "", "ATOMIC" -> BatchRequest.Scope.ATOMIC;
                  case "PER_SHARD" -> BatchRequest.Scope.PER_SHARD;
                  default -> throw Problems.invalid("scope must be ATOMIC or PER_SHARD");
                });
    body.get("operations", JsonText.Kind.ARRAY)
        .map(JsonText::elements)
        .orElse(List.of())
        .forEach(one -> batch.addOperations(operation(one)));
    return batch;
  }

  private static BatchOperation.Builder operation(JsonText json) {
    Map<String, JsonText> members = json.members();
    if (members.size() == 1 && members.get("put") instanceof JsonText inner) {
      var put =
          Fields.of(
              inner,
              "a put",
              "key",
              "key_base64",
              "value",
              "value_base64",
              "if_absent",
              "if_version",
              "ttl_ms");
      return BatchOperation.newBuilder()
          .setPut(
              BatchOperation.Put.newBuilder()
                  .setKey(put.bytes("key"))
                  .setValue(value(put))
                  .setCondition(condition(put))
                  .setTtlMs(put.positive("ttl_ms")));
    }
    if (members.size() == 1 && members.get("delete") instanceof JsonText inner) {
      var delete = Fields.of(inner, "a delete", "key", "key_base64", "if_version");
      return BatchOperation.newBuilder()
          .setDelete(
              BatchOperation.Delete.newBuilder()
                  .setKey(delete.bytes("key"))
                  .setCondition(condition(delete)));
    }
    throw Problems.invalid("an operation must be an object with one member, put or delete");
  }

  private static ByteString value(Fields put) {
    return put.members().get("value") instanceof JsonText json
            && json.kind() != JsonText.Kind.STRING
            && !put.members().containsKey("value_base64")
        ? Responses.wrap(json.bytes())
        : put.bytes("value");
  }

  private static Condition.Builder condition(Fields operation) {
    long version = operation.positive("if_version");
    boolean absent = operation.flag("if_absent");
    if (absent && version > 0) {
      throw Problems.invalid("give if_absent or if_version, not both");
    }
    return version > 0
        ? Condition.newBuilder().setIfVersion(version)
        : Condition.newBuilder().setIfAbsent(absent);
  }
}
