package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.json.MergePatch;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.request.UserEntry;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.ReadModifyWrite;
import io.ringhold.server.time.Deadline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// HTTP endpoints that read and write one key. AVAILABLE keys go to [AvailableKeyEndpoints].
record KeyEndpoints(NodeHolder nodes, AvailableKeyEndpoints siblings) {
  /// The size above which a value is parsed on its own thread, so that it holds up no event loop.
  private static final int SMALL_VALUE_BYTES = 16 * 1024;

  private static final Pattern ENTITY_TAG = Pattern.compile("\\*|(W/)?\"[^\"]*\"");

  CompletableFuture<ApiResponse> get(ApiRequest request) {
    return byMode(request, () -> siblings.get(request), () -> getStrong(request));
  }

  CompletableFuture<ApiResponse> put(ApiRequest request) {
    return byMode(request, () -> siblings.put(request, request.value()), () -> putStrong(request));
  }

  CompletableFuture<ApiResponse> delete(ApiRequest request) {
    return byMode(request, () -> siblings.delete(request), () -> deleteStrong(request));
  }

  private CompletableFuture<ApiResponse> byMode(
      ApiRequest request,
      BlockingTask<ApiResponse> available,
      Supplier<CompletableFuture<ApiResponse>> strong) {
    if (request.body().length() <= SMALL_VALUE_BYTES && siblings.isSurelyStrong(request)) {
      return strong.get();
    }
    BlockingTask<CompletableFuture<ApiResponse>> either =
        () -> siblings.takes(request) ? completedFuture(available.call()) : strong.get();
    return request.caller().begin(/* mayBlock= */ true, either);
  }

  private CompletableFuture<ApiResponse> getStrong(ApiRequest request) {
    return nodes
        .requests()
        .get(request.caller(), request.keyspace(), request.key(), request.level())
        .thenApply(found -> existing(request, found))
        .thenCompose(found ->
            requireNonNull(found.entry()).value().length() <= SMALL_VALUE_BYTES
                ? completedFuture(shown(request, found))
                : request.caller().fork(() -> shown(request, found)));
  }

  private ApiResponse shown(ApiRequest request, UserEntry.Found found) {
    UserEntry entry = requireNonNull(found.entry());
    String tag = tag(entry.version());
    if (request.has(Route.IF_MATCH) && !names(request, Route.IF_MATCH, tag)) {
      throw Errors.conditionFailed(
          new Outcome.ConditionFailed(found.receipt(), 0, entry.version()));
    }
    ApiResponse reply =
        request.has(Route.IF_NONE_MATCH) && names(request, Route.IF_NONE_MATCH, tag)
            ? new ApiResponse(304, Map.of(), Bytes.EMPTY, null)
            : content(entry, request.text("pointer"));
    reply = reply.with("ETag", tag).with("Ringhold-Receipt", ApiResponse.text(found.receipt()));
    return entry.expiresAtMs() == 0
        ? reply
        : reply
            .with("Ringhold-Expires-At-Ms", entry.expiresAtMs())
            .with("Ringhold-Ttl-Ms", nodes.requests().ttlMsUntil(entry.expiresAtMs()));
  }

  /// Whether the condition header of a read names the tag. Proxies that compress mark tags as weak.
  private static boolean names(ApiRequest request, String header, String tag) {
    List<String> tags =
        Stream.of(request.header(header).split(",", -1)).map(String::strip).toList();
    if (!tags.stream().allMatch(ENTITY_TAG.asMatchPredicate())) {
      throw HttpErrors.invalid(header + " must be *, or versions in double quotes, such as \"7\"");
    }
    return tags.contains("*") || tags.contains(tag) || tags.contains("W/" + tag);
  }

  private UserEntry.Found read(ApiRequest request) {
    request.caller().call().memory().shrinksTo(0);
    var found =
        nodes.requests().get(request.caller(), request.keyspace(), request.key(), request.level());
    return existing(request, Result.await(found).orThrow());
  }

  private static UserEntry.Found existing(ApiRequest request, UserEntry.Found found) {
    if (found.entry() == null) {
      throw notFound(request.key());
    }
    return found;
  }

  static Failure notFound(Bytes key) {
    return Errors.invalid(HttpErrors.NOT_FOUND, "there is no key '%s'".formatted(key));
  }

  static ApiResponse whole(Bytes value) {
    return ApiResponse.of(
        200,
        EntryJson.document(value).isPresent() ? ApiResponse.JSON : "application/octet-stream",
        value);
  }

  private static ApiResponse content(UserEntry entry, String pointer) {
    if (pointer.isEmpty()) {
      return whole(entry.value());
    }
    JsonText part =
        json(entry)
            .at(pointer)
            .orElseThrow(
                () -> Errors.invalid(HttpErrors.NOT_FOUND, "the value has nothing at " + pointer));
    return ApiResponse.of(200, ApiResponse.JSON, part.bytes());
  }

  private static JsonText json(UserEntry entry) {
    return JsonText.tryParse(entry.value())
        .orElseThrow(() ->
            Errors.invalid(
                HttpErrors.NOT_JSON,
                "the stored value is not JSON in UTF-8 without a byte order mark, so it can only be read and written as a whole"));
  }

  private CompletableFuture<ApiResponse> putStrong(ApiRequest request) {
    Bytes value = request.value();
    Operation put =
        request.text("ttl").equals("keep")
            ? edit(request, new ReadModifyWrite.Value(value))
            : new Operation.Put(request.key(), value, request.condition(), ttlMs(request));
    return onEventLoop(request, beginWrite(request, put)).thenApply(KeyEndpoints::written);
  }

  ApiResponse increment(ApiRequest request) {
    var increment = new ReadModifyWrite.Increment(request.increment(), ttlMs(request));
    StrongWrite.Done done = write(request, edit(request, increment)).orThrow();
    return written(done, Map.of("number", done.number()));
  }

  private static Operation edit(ApiRequest request, ReadModifyWrite rewrite) {
    return new Operation.Edit(request.key(), rewrite, request.condition());
  }

  private static long ttlMs(ApiRequest request) {
    return request.text("ttl").equals("none") ? 0 : request.millis("ttl");
  }

  private static boolean setsTtl(ApiRequest request) {
    return request.isGiven("ttl") && !request.text("ttl").equals("keep");
  }

  ApiResponse patch(ApiRequest request) throws InterruptedException {
    return setsTtl(request) && request.body().length() == 0
        ? written(write(request, edit(request, new ReadModifyWrite.Ttl(ttlMs(request)))).orThrow())
        : merge(request);
  }

  /// Applies a JSON merge patch with compare-and-set. After a concurrent write it retries on the
  /// newer value until the deadline, unless the request has `If-Match`.
  private ApiResponse merge(ApiRequest request) throws InterruptedException {
    request.refuse(
        "With If-Match a patch is applied at most once", "Idempotency-Key", "If-None-Match");
    JsonText patch = mergePatch(request);
    Condition asked = request.condition();
    Deadline deadline = request.caller().call().deadline();
    for (long reserved = 0; ; ) {
      UserEntry.Found found = read(request);
      UserEntry old = requireNonNull(found.entry());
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
      Result<StrongWrite.Done> result = write(request, put);
      boolean hasLostARace =
          result instanceof Result.Failed<StrongWrite.Done>(var why)
              && why.failedCondition() != null;
      if (!hasLostARace || asked instanceof Condition.IfVersion || deadline.isOver()) {
        return written(result.orThrow());
      }
      nodes.requests().backOff();
    }
  }

  /// Parses the body as a JSON merge patch. It refuses a JSON Patch (RFC 6902), whose array would
  /// replace the value. It detects one by `Content-Type` or by shape, as curl users mislabel it.
  private static JsonText mergePatch(ApiRequest request) {
    JsonText patch = request.json();
    if (request.hasMediaType("Content-Type", "application/json-patch+json")
        || (patch.kind() == JsonText.Kind.ARRAY
            && patch.elements().stream().allMatch(one -> one.members().containsKey("op")))) {
      throw Errors.invalid(
          HttpErrors.NOT_MERGE_PATCH,
          "this is a JSON Patch, which is not supported; nothing was changed. Send the members to set, like {\"a\": 3}, as application/merge-patch+json, or replace the value with PUT");
    }
    return patch;
  }

  private Result<StrongWrite.Done> write(ApiRequest request, Operation operation) {
    return Result.await(beginWrite(request, operation));
  }

  /// Moves the completion of `work` to the request's event loop, to keep the shard's thread free.
  private static <T> CompletableFuture<T> onEventLoop(
      ApiRequest request, CompletableFuture<T> work) {
    return work.whenCompleteAsync((_, _) -> {}, request.eventLoop());
  }

  private CompletableFuture<StrongWrite.Done> beginWrite(ApiRequest request, Operation operation) {
    Requests requests = nodes.requests();
    var write =
        new StrongWrite(
            request.keyspace(), operation, request.identity(requests.nowMs().getAsLong()));
    return requests.write(request.caller(), write);
  }

  private static ApiResponse written(StrongWrite.Done done) {
    return written(done, Map.of());
  }

  private static ApiResponse written(StrongWrite.Done done, Map<String, ?> more) {
    long version = done.versions().getFirst();
    Map<String, Object> json = new HashMap<>(more);
    json.put("version", version);
    json.put("receipt", ApiResponse.text(done.receipts().getFirst()));
    return ApiResponse.json(json).with("ETag", tag(version));
  }

  private CompletableFuture<ApiResponse> deleteStrong(ApiRequest request) {
    return onEventLoop(
            request, beginWrite(request, new Operation.Delete(request.key(), request.condition())))
        .thenApply(KeyEndpoints::deleted);
  }

  private static ApiResponse deleted(StrongWrite.Done done) {
    return ApiResponse.json(
        Map.of(
            "existed", done.existed(),
            "version", done.versions().getFirst(),
            "receipt", ApiResponse.text(done.receipts().getFirst())));
  }

  private static String tag(long version) {
    return "\"" + version + "\"";
  }
}
