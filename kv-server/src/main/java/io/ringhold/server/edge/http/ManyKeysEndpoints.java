package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.CursorTag;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.RangeProgress;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.shard.RequestIdentity;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// HTTP endpoints that delete a list of keys, and count or delete a range.
record ManyKeysEndpoints(NodeHolder nodes) {
  ApiResponse delete(ApiRequest request) {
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

  static List<Bytes> keys(ApiRequest request) {
    return JsonFields.of(request.json(), "the body", "keys", "keys_base64").listOfBytes("keys");
  }

  ApiResponse count(ApiRequest request) throws InterruptedException {
    Requests requests = nodes.requests();
    Function<PagedScan.Options, RangeSum.Part> count =
        rest -> {
          RangeProgress step =
              requests
                  .count(
                      request.caller(),
                      rest.keyspace(),
                      rest.start(),
                      rest.end(),
                      rest.level(),
                      rest.snapshot())
                  .orThrow();
          return new RangeSum.Part(
              new KeyspaceSize(0, step.keys()), step.resume(), step.snapshot());
        };
    RangeSum done =
        StepLoop.of(nodes, request, request.flag("steps"))
            .run(RangeSum.of(requests, request, count));
    return ApiResponse.page(Map.of("count", done.sum().keys()), done.cursorOfRest());
  }

  ApiResponse deleteRange(ApiRequest request) {
    boolean all = request.flag("all");
    // A cursor alone must not widen the range.
    if (!all && Stream.of("prefix", "from", "to").noneMatch(request::isGiven)) {
      throw HttpErrors.invalid(
          "give prefix, from or to; nothing was deleted. To delete every key, give only all=true");
    }
    Requests requests = nodes.requests();
    Function<PageCursor, RangeProgress> delete =
        from -> {
          PagedScan.Options rest = RangeEndpoint.options(request, from, 0);
          return requests
              .deleteRange(request.caller(), rest.keyspace(), rest.start(), rest.end(), all)
              .orThrow();
        };
    CursorTag tag = requests.cursorTag();
    RangeDeletion done =
        StepLoop.of(nodes, request, request.flag("steps"))
            .run(new RangeDeletion(delete, tag, RangeEndpoint.cursor(request, tag), 0));
    return ApiResponse.page(Map.of("deleted", done.changed()), done.cursor());
  }
}
