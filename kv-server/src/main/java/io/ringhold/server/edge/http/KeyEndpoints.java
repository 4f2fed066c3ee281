package io.ringhold.server.edge.http;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.v1.Condition;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.DeleteResponse;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.json.MergePatch;
import io.ringhold.server.edge.calls.CallMemory;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.edge.kv.KeyValueService;
import io.ringhold.server.edge.kv.Rewrites;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.Errors;
import io.ringhold.server.wire.Responses;
import java.util.Locale;
import java.util.Map;

/// GET, PUT, PATCH and DELETE of one key. It passes the keys of AVAILABLE keyspaces on.
record KeyEndpoints(NodeHolder nodes, SiblingEndpoints siblings) {
  Reply get(Request request) throws InterruptedException {
    if (siblings.takes(request)) {
      return siblings.get(request);
    }
    GetResponse found = read(request);
    Entry entry = found.getEntry();
    Reply reply =
        request.header("If-None-Match").contains(tag(entry.getVersion()))
            ? new Reply(304, Map.of(), Bytes.EMPTY, null)
            : content(entry, request.text("pointer"));
    reply =
        reply
            .with("ETag", tag(entry.getVersion()))
            .with("Ringhold-Receipt", Reply.text(found.getReceipt()));
    return entry.getExpiresAtMs() == 0
        ? reply
        : reply.with("Ringhold-Expires-At-Ms", entry.getExpiresAtMs());
  }

  private GetResponse read(Request request) throws InterruptedException {
    var get =
        GetRequest.newBuilder()
            .setKeyspace(request.keyspace())
            .setKey(request.key())
            .setLevel(request.level())
            .build();
    CallMemory memory = CallMemory.current();
    memory.shrinksTo(0);
    GetResponse found =
        memory.answer(0, () -> memory.grows(KeyValueService.get(nodes.serving(), get)));
    if (!found.hasEntry()) {
      throw notFound(get.getKey());
    }
    return found;
  }

  static StatusRuntimeException notFound(ByteString key) {
    return Errors.invalid(
        Problems.NOT_FOUND, "there is no key '%s'".formatted(Bytes.wrap(key.toByteArray())));
  }

  static Reply whole(ByteString stored) {
    Bytes value = Bytes.wrap(stored.toByteArray());
    return Reply.of(
        200, Entries.document(value).isPresent() ? Reply.JSON : "application/octet-stream", value);
  }

  private static Reply content(Entry entry, String pointer) {
    if (pointer.isEmpty()) {
      return whole(entry.getValue());
    }
    return Reply.of(
        200,
        Reply.JSON,
        json(entry)
            .at(pointer)
            .orElseThrow(
                () -> Errors.invalid(Problems.NOT_FOUND, "the value has nothing at " + pointer))
            .bytes());
  }

  private static JsonText json(Entry entry) {
    return JsonText.tryParse(Bytes.wrap(entry.getValue().toByteArray()))
        .orElseThrow(() ->
            Errors.invalid(
                Problems.NOT_JSON,
                "the stored value is not JSON, so it can only be read and written as a whole"));
  }

  Reply put(Request request) throws InterruptedException {
    if (request.header("Content-Type").startsWith(Reply.JSON)) {
      var _ = JsonText.parse(request.body());
    }
    request.refuse(
        "Send the whole value as it shall be stored", "Content-Encoding", "Content-Range");
    if (siblings.takes(request)) {
      return siblings.put(request);
    }
    PutRequest.Builder put =
        putOf(request, request.body()).setCondition(request.condition()).setTtlMs(request.ttlMs());
    request.identity(nodes.serving().nowMs()).ifPresent(put::setIdentity);
    return write(put);
  }

  /// Writes only if the key still has the version that was patched. Otherwise it patches the newer
  /// one.
  Reply patch(Request request) throws InterruptedException {
    request.refuse(
        "With If-Match a patch is applied at most once", "Idempotency-Key", "If-None-Match");
    JsonText patch = mergePatch(request);
    Condition asked = request.condition();
    Deadline deadline = Calls.deadline();
    for (long reserved = 0; ; ) {
      GetResponse found = read(request);
      Entry old = found.getEntry();
      if (asked.hasIfVersion() && asked.getIfVersion() != old.getVersion()) {
        throw Errors.conditionFailed(
            new Outcome.ConditionFailed(
                Responses.receipt(found.getReceipt()), 0, old.getVersion()));
      }
      CallMemory.current().reserve(old.getValue().size() - reserved);
      reserved = old.getValue().size();
      try {
        return write(
            putOf(request, MergePatch.apply(json(old), patch).bytes())
                .setTtlMs(Rewrites.ttlMs(nodes.serving(), old.getExpiresAtMs()))
                .setCondition(Condition.newBuilder().setIfVersion(old.getVersion()).build()));
      } catch (StatusRuntimeException e) {
        if (!Rewrites.isConflict(e) || asked.hasIfVersion() || deadline.isOver()) {
          throw e;
        }
        Rewrites.backOff();
      }
    }
  }

  /// As a merge patch, a JSON Patch (RFC 6902) would replace the value with its list of operations.
  /// The type alone does not tell: curl sends both as a form, or as plain JSON.
  private static JsonText mergePatch(Request request) {
    JsonText patch = JsonText.parse(request.body());
    if (request.header("Content-Type").toLowerCase(Locale.ROOT).contains("json-patch")
        || (patch.kind() == JsonText.Kind.ARRAY
            && patch.elements().stream().allMatch(one -> one.members().containsKey("op")))) {
      throw Errors.invalid(
          Problems.NOT_MERGE_PATCH,
          "this is a JSON Patch, which is not supported; nothing was changed. Send the members to set, like {\"a\": 3}, as application/merge-patch+json, or replace the value with PUT");
    }
    return patch;
  }

  private static PutRequest.Builder putOf(Request request, Bytes value) {
    return PutRequest.newBuilder()
        .setKeyspace(request.keyspace())
        .setKey(request.key())
        .setValue(Responses.wrap(value));
  }

  private Reply write(PutRequest.Builder put) throws InterruptedException {
    PutResponse written = KeyValueService.put(nodes.serving(), put.build());
    return Reply.json(
            Map.of("version", written.getVersion(), "receipt", Reply.text(written.getReceipt())))
        .with("ETag", tag(written.getVersion()));
  }

  Reply delete(Request request) throws InterruptedException {
    if (siblings.takes(request)) {
      return siblings.delete(request);
    }
    var delete =
        DeleteRequest.newBuilder()
            .setKeyspace(request.keyspace())
            .setKey(request.key())
            .setCondition(request.condition());
    request.identity(nodes.serving().nowMs()).ifPresent(delete::setIdentity);
    DeleteResponse deleted = KeyValueService.delete(nodes.serving(), delete.build());
    return Reply.json(
        Map.of(
            "existed",
            deleted.getExisted(),
            "version",
            deleted.getVersion(),
            "receipt",
            Reply.text(deleted.getReceipt())));
  }

  private static String tag(long version) {
    return "\"" + version + "\"";
  }
}
