package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Entry;
import io.ringhold.server.request.Scan;
import io.ringhold.server.request.Watcher;
import io.ringhold.server.shard.Change;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Changes as server-sent events. An event has a list of changes, and its id is the position after
/// them.
record WatchEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  @Override
  public Reply answer(Request request) {
    try {
      Watcher watcher = nodes.requests().watch(request.caller(), options(request)).orThrow();
      // It reads once before it answers, so that HISTORY_GONE can be the status.
      return new Reply(
          200,
          Map.of("Content-Type", "text/event-stream", "X-Accel-Buffering", "no"),
          event(watcher),
          () -> watcher.hasNext() ? event(watcher) : null);
    } catch (Failure failure) {
      if (failure.isFinal()) {
        throw failure;
      }
      // After an error status, a browser would never reconnect.
      return Reply.of(
          200, "text/event-stream", Bytes.utf8(": " + failure.getMessage() + "\nretry: 1000\n\n"));
    }
  }

  private Watcher.Options options(Request request) {
    Scan.Options range = RangeEndpoint.options(request, nodes.requests().cursorTag(), 0);
    Bytes key = request.bytes("key");
    boolean isOneKey = request.isGiven("key");
    if (isOneKey
        && (key.length() == 0 || Stream.of("prefix", "from", "to").anyMatch(request::isGiven))) {
      throw Problems.invalid("key must not be empty, and does not go with prefix, from or to");
    }
    String after = request.text("after");
    if (request.isGiven("after") && !after.matches("\\d{1,18}")) {
      throw Problems.invalid("after must be a version, such as 42");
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
        .concat(Reply.line(page.changes().stream().map(WatchEndpoint::json).toList()))
        .concat(Bytes.utf8("\n"));
  }

  private static Map<String, Object> json(Change change) {
    Bytes value = requireNonNullElse(change.value(), Bytes.EMPTY);
    var entry =
        new Entry(change.key(), value, List.of(), change.version(), change.expiresAtMs(), false);
    Map<String, Object> json = Entries.of(entry, change.value() == null);
    json.put("deleted", change.value() == null);
    json.put("written_at_ms", change.writtenAtMs());
    if (!change.transaction().isEmpty()) {
      json.put("transaction", change.transaction());
    }
    if (change.old() instanceof Bytes old) {
      Entries.putValue(json, "old_value", old);
    }
    if (!change.knowsOld()) {
      json.put("old_value_unknown", true);
    }
    return json;
  }
}
