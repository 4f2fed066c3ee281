package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.json.MergePatch;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.failure.Attempt;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Entry;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.Write;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Rewrite;
import io.ringhold.server.time.Deadline;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Reads and writes one key. It passes the keys of AVAILABLE keyspaces on.
record KeyEndpoints(NodeHolder nodes, SiblingEndpoints siblings) {
  /// A larger value is parsed on a thread of its own, so that it holds up no event loop.
  private static final int SMALL_VALUE_BYTES = 16 * 1024;

  CompletableFuture<Reply> get(Request request) {
    return byMode(request, () -> siblings.get(request), () -> getStrong(request));
  }

  CompletableFuture<Reply> put(Request request) {
    return byMode(request, () -> siblings.put(request, request.value()), () -> putStrong(request));
  }

  CompletableFuture<Reply> delete(Request request) {
    return byMode(request, () -> siblings.delete(request), () -> deleteStrong(request));
  }

  private CompletableFuture<Reply> byMode(
      Request request, Attempt<Reply> available, Supplier<CompletableFuture<Reply>> strong) {
    if (request.body().length() <= SMALL_VALUE_BYTES && siblings.isSurelyStrong(request)) {
      return strong.get();
    }
    Attempt<CompletableFuture<Reply>> either =
        () -> siblings.takes(request) ? completedFuture(available.make()) : strong.get();
    return request.caller().aside(either).thenCompose(Result::orThrow);
  }

  private CompletableFuture<Reply> getStrong(Request request) {
    return nodes
        .requests()
        .beginGet(request.caller(), request.keyspace(), request.key(), request.level())
        .thenApply(result -> existing(request, result))
        .thenCompose(found ->
            requireNonNull(found.entry()).value().length() <= SMALL_VALUE_BYTES
                ? completedFuture(shown(request, found))
                : request.caller().aside(() -> shown(request, found)).thenApply(Result::orThrow));
  }

  private Reply shown(Request request, Entry.Found found) {
    Entry entry = requireNonNull(found.entry());
    String tag = tag(entry.version());
    Reply reply =
        request.header("If-None-Match").contains(tag)
            ? new Reply(304, Map.of(), Bytes.EMPTY, null)
            : content(entry, request.text("pointer"));
    reply = reply.with("ETag", tag).with("Ringhold-Receipt", Reply.text(found.receipt()));
    return entry.expiresAtMs() == 0
        ? reply
        : reply
            .with("Ringhold-Expires-At-Ms", entry.expiresAtMs())
            .with("Ringhold-Ttl-Ms", nodes.requests().ttlMsUntil(entry.expiresAtMs()));
  }

  /// Fails when the key does not exist.
  private Entry.Found read(Request request) {
    request.caller().line().memory().shrinksTo(0);
    Result<Entry.Found> result =
        nodes.requests().get(request.caller(), request.keyspace(), request.key(), request.level());
    return existing(request, result);
  }

  private static Entry.Found existing(Request request, Result<Entry.Found> result) {
    Entry.Found found = result.orThrow();
    if (found.entry() == null) {
      throw notFound(request.key());
    }
    return found;
  }

  static Failure notFound(Bytes key) {
    return Errors.invalid(Problems.NOT_FOUND, "there is no key '%s'".formatted(key));
  }

  static Reply whole(Bytes value) {
    return Reply.of(
        200, Entries.document(value).isPresent() ? Reply.JSON : "application/octet-stream", value);
  }

  private static Reply content(Entry entry, String pointer) {
    if (pointer.isEmpty()) {
      return whole(entry.value());
    }
    JsonText part =
        json(entry)
            .at(pointer)
            .orElseThrow(
                () -> Errors.invalid(Problems.NOT_FOUND, "the value has nothing at " + pointer));
    return Reply.of(200, Reply.JSON, part.bytes());
  }

  private static JsonText json(Entry entry) {
    return JsonText.tryParse(entry.value())
        .orElseThrow(() ->
            Errors.invalid(
                Problems.NOT_JSON,
                "the stored value is not JSON in UTF-8 without a byte order mark, so it can only be read and written as a whole"));
  }

  private CompletableFuture<Reply> putStrong(Request request) {
    Bytes value = request.value();
    Operation put =
        request.text("ttl").equals("keep")
            ? edit(request, new Rewrite.Value(value))
            : new Operation.Put(request.key(), value, request.condition(), ttlMs(request));
    return beginWrite(request, put)
        .thenApplyAsync(result -> written(result.orThrow()), request.eventLoop());
  }

  Reply increment(Request request) {
    var increment = new Rewrite.Increment(request.increment(), ttlMs(request));
    Write.Done done = write(request, edit(request, increment)).orThrow();
    return written(done, Map.of("number", done.number()));
  }

  private static Operation edit(Request request, Rewrite rewrite) {
    return new Operation.Edit(request.key(), rewrite, request.condition());
  }

  private static long ttlMs(Request request) {
    return request.text("ttl").equals("none") ? 0 : request.millis("ttl");
  }

  private static boolean setsTtl(Request request) {
    return request.isGiven("ttl") && !request.text("ttl").equals("keep");
  }

  Reply patch(Request request) throws InterruptedException {
    return setsTtl(request) && request.body().length() == 0
        ? written(write(request, edit(request, new Rewrite.Ttl(ttlMs(request)))).orThrow())
        : merge(request);
  }

  /// Writes only if the key still has the version that was patched. Otherwise it patches the newer
  /// one.
  private Reply merge(Request request) throws InterruptedException {
    request.refuse(
        "With If-Match a patch is applied at most once", "Idempotency-Key", "If-None-Match");
    JsonText patch = mergePatch(request);
    Condition asked = request.condition();
    Deadline deadline = request.caller().line().deadline();
    for (long reserved = 0; ; ) {
      Entry.Found found = read(request);
      Entry old = requireNonNull(found.entry());
      var unchanged = new Condition.IfVersion(old.version());
      if (asked instanceof Condition.IfVersion && !asked.equals(unchanged)) {
        throw Errors.conditionFailed(
            new Outcome.ConditionFailed(found.receipt(), 0, old.version()));
      }
      CallMemory.current().reserve(old.value().length() - reserved);
      reserved = old.value().length();
      Bytes patched = MergePatch.apply(json(old), patch).bytes();
      Operation put =
          setsTtl(request)
              ? new Operation.Put(old.key(), patched, unchanged, ttlMs(request))
              : nodes.requests().replacing(old.key(), patched, old.version(), old.expiresAtMs());
      Result<Write.Done> result = write(request, put);
      boolean hasLostARace =
          result instanceof Result.Failed<Write.Done>(var why) && why.judgement() != null;
      if (!hasLostARace || asked instanceof Condition.IfVersion || deadline.isOver()) {
        return written(result.orThrow());
      }
      nodes.requests().backOff();
    }
  }

  /// As a merge patch, a JSON Patch (RFC 6902) would replace the value with its list of operations.
  /// The type alone does not tell: curl sends both as a form, or as plain JSON.
  private static JsonText mergePatch(Request request) {
    JsonText patch = request.json();
    if (request.header("Content-Type").toLowerCase(Locale.ROOT).contains("json-patch")
        || (patch.kind() == JsonText.Kind.ARRAY
            && patch.elements().stream().allMatch(one -> one.members().containsKey("op")))) {
      throw Errors.invalid(
          Problems.NOT_MERGE_PATCH,
          "this is a JSON Patch, which is not supported; nothing was changed. Send the members to set, like {\"a\": 3}, as application/merge-patch+json, or replace the value with PUT");
    }
    return patch;
  }

  private Result<Write.Done> write(Request request, Operation operation) {
    return beginWrite(request, operation).join();
  }

  /// The result may come on the shard's thread, which has no time to make replies.
  private CompletableFuture<Result<Write.Done>> beginWrite(Request request, Operation operation) {
    Requests requests = nodes.requests();
    var write =
        new Write(request.keyspace(), operation, request.identity(requests.nowMs().getAsLong()));
    return requests.write(request.caller(), write);
  }

  private static Reply written(Write.Done done) {
    return written(done, Map.of());
  }

  private static Reply written(Write.Done done, Map<String, ?> more) {
    long version = done.versions().getFirst();
    Map<String, Object> json = new HashMap<>(more);
    json.put("version", version);
    json.put("receipt", Reply.text(done.receipts().getFirst()));
    return Reply.json(json).with("ETag", tag(version));
  }

  private CompletableFuture<Reply> deleteStrong(Request request) {
    return beginWrite(request, new Operation.Delete(request.key(), request.condition()))
        .thenApplyAsync(result -> deleted(result.orThrow()), request.eventLoop());
  }

  private static Reply deleted(Write.Done done) {
    return Reply.json(
        Map.of(
            "existed", done.existed(),
            "version", done.versions().getFirst(),
            "receipt", Reply.text(done.receipts().getFirst())));
  }

  private static String tag(long version) {
    return "\"" + version + "\"";
  }
}
