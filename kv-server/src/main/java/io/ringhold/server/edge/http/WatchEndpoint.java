package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.UserEntry;
import io.ringhold.server.request.Watcher;
import io.ringhold.server.shard.ChangeEvent;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Serves `GET watch`: streams key changes as server-sent events. An event has a list of changes,
/// and its id is the position from which to resume after them.
record WatchEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  @Override
  public ApiResponse answer(ApiRequest request) {
    try {
      Watcher watcher = nodes.requests().watch(request.caller(), options(request)).orThrow();
      // It reads once before it answers, so that HISTORY_GONE can be the status.
      return new ApiResponse(
          200,
          Map.of("Content-Type", "text/event-stream", "X-Accel-Buffering", "no"),
          event(watcher),
          () -> watcher.hasNext() ? event(watcher) : null);
    } catch (Failure failure) {
      if (failure.isFinal()) {
        throw failure;
      }
      // After an error status, a browser would never reconnect.
      return ApiResponse.of(
          200, "text/event-stream", Bytes.utf8(": " + failure.getMessage() + "\nretry: 1000\n\n"));
    }
  }

  private Watcher.Options options(ApiRequest request) {
    PagedScan.Options range = RangeEndpoint.options(request, new PageCursor(Bytes.EMPTY, null), 0);
    Bytes key = request.bytes("key");
    boolean isOneKey = request.isGiven("key");
    if (isOneKey && Stream.of("prefix", "from", "to").anyMatch(request::isGiven)) {
      throw HttpErrors.invalid("key does not go with prefix, from or to");
    }
    String after = request.text("after");
    if (request.isGiven("after") && !after.matches("\\d{1,18}")) {
      throw HttpErrors.invalid("after must be a version, such as 42");
    }
    return new Watcher.Options(
        request.keyspace(),
        isOneKey ? key : range.start(),
        isOneKey ? key.next() : range.end(),
        request.flag("old_values"),
        request.has("Last-Event-ID") ? request.header("Last-Event-ID") : request.text("position"),
        after.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(after)));
  }

  private static Bytes event(Watcher watcher) {
    Watcher.Page page = watcher.next().orThrow();
    return Bytes.utf8("id: " + page.position() + "\ndata: ")
        .concat(ApiResponse.line(page.changes().stream().map(WatchEndpoint::json).toList()))
        .concat(Bytes.utf8("\n"));
  }

  private static Map<String, Object> json(ChangeEvent change) {
    Bytes value = requireNonNullElse(change.value(), Bytes.EMPTY);
    var entry =
        new UserEntry(
            change.key(), value, List.of(), change.version(), change.expiresAtMs(), false);
    Map<String, Object> json = EntryJson.of(entry, change.value() == null);
    json.put("deleted", change.value() == null);
    json.put("written_at_ms", change.writtenAtMs());
    if (!change.transaction().isEmpty()) {
      json.put("transaction", change.transaction());
    }
    if (change.old() instanceof Bytes old) {
      EntryJson.putValue(json, "old_value", old);
    }
    if (!change.knowsOld()) {
      json.put("old_value_unknown", true);
    }
    return json;
  }
}
