package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.RangeProgress;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.request.UserEntry;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// HTTP endpoints that read or delete a list of keys, and count or delete a range.
record ManyKeysEndpoints(NodeHolder nodes) {
  /// How long one request counts or deletes a range before it returns a cursor for the rest.
  private static final Duration WALK = Duration.ofSeconds(2);

  ApiResponse get(ApiRequest request) {
    List<Bytes> keys = keys(request);
    List<UserEntry.Found> answers =
        nodes
            .requests()
            .getMany(request.caller(), request.keyspace(), keys, request.level())
            .orThrow();
    List<Object> entries = answers.stream().map(EntryJson::of).toList();
    return ApiResponse.json(Map.of("entries", entries, "complete", entries.size() == keys.size()));
  }

  ApiResponse delete(ApiRequest request) {
    refuseEmptyKeyspace(request);
    request.refuse("A batch takes conditions", "If-Match", "If-None-Match");
    Requests requests = nodes.requests();
    RequestIdentity identity = request.identity(requests.nowMs().getAsLong());
    StrongWrite.Done done =
        requests
            .deleteMany(
                request.caller(), request.keyspace(), keys(request), request.condition(), identity)
            .orThrow();
    List<String> receipts = done.receipts().stream().map(ApiResponse::text).toList();
    return ApiResponse.json(
        Map.of("existed", done.eachExisted(), "versions", done.versions(), "receipts", receipts));
  }

  private static List<Bytes> keys(ApiRequest request) {
    return JsonFields.of(request.json(), "the body", "keys", "keys_base64").listOfBytes("keys");
  }

  ApiResponse count(ApiRequest request) {
    Requests requests = nodes.requests();
    PagedScan.Options range = RangeEndpoint.options(request, requests.cursorTag(), 0);
    return walk(
        "count",
        range,
        from ->
            requests.count(
                request.caller(),
                range.keyspace(),
                from.resume(),
                range.end(),
                range.level(),
                from.snapshot()));
  }

  ApiResponse deleteRange(ApiRequest request) {
    request.refuse(
        "A retry deletes the keys that are in the range then",
        "Idempotency-Key",
        "If-Match",
        "If-None-Match");
    refuseEmptyKeyspace(request);
    // A variable that a script has not set, or a cursor alone, must not widen the range.
    List<Bytes> bounds =
        Stream.of("prefix", "from", "to").filter(request::isGiven).map(request::bytes).toList();
    boolean all = request.flag("all");
    if (bounds.contains(Bytes.EMPTY) || (bounds.isEmpty() && !all)) {
      throw HttpErrors.invalid(
          "give prefix, from or to, and none of them empty; nothing was deleted. To delete every key, give only all=true");
    }
    Requests requests = nodes.requests();
    PagedScan.Options range = RangeEndpoint.options(request, requests.cursorTag(), 0);
    return walk(
        "deleted",
        range,
        from ->
            requests.deleteRange(
                request.caller(), range.keyspace(), from.resume(), range.end(), all));
  }

  /// Refuses an empty `keyspace`: an unset variable in a script must not mean the default keyspace.
  private static void refuseEmptyKeyspace(ApiRequest request) {
    if (request.isGiven("keyspace") && request.keyspace().isEmpty()) {
      throw HttpErrors.invalid("keyspace is empty; nothing was deleted. Name one, or leave it out");
    }
  }

  private ApiResponse walk(
      String member, PagedScan.Options range, Function<PageCursor, Result<RangeProgress>> from) {
    Time time = nodes.requests().time();
    Deadline end = time.after(WALK);
    var start = new PageCursor(range.start(), range.snapshot());
    RangeProgress done = RangeSteps.walk(start, from, () -> time.until(end) > 0);
    String cursor =
        done.resume() instanceof Bytes resume
            ? PageCursor.after(resume, done.snapshot()).text()
            : "";
    return ApiResponse.page(
        Map.of(member, done.keys()), nodes.requests().cursorTag().addTo(cursor));
  }
}
