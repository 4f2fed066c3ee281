package io.ringhold.server.edge.http;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.v1.Change;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.WatchRequest;
import io.ringhold.api.v1.WatchResponse;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.OverQuota;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.edge.history.Histories;
import io.ringhold.server.edge.history.Watcher;
import io.ringhold.server.edge.kv.KeyValueService;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.NotServing;
import io.ringhold.server.routing.BuildTooOld;
import io.ringhold.server.wire.ErrorReader;
import java.util.Map;

/// Changes as server-sent events. An event has a list of changes, and its id is the position after
/// them.
record WatchEndpoint(NodeHolder nodes, Histories histories) implements Endpoint.Handler {
  @Override
  public Reply answer(Request request) throws InterruptedException {
    try {
      return stream(request);
    } catch (StatusRuntimeException | NotServing | OverQuota | BuildTooOld failure) {
      StatusRuntimeException e = Calls.error(failure);
      if (ErrorReader.isFinal(e)) {
        throw e;
      }
      // After an error status, a browser would never reconnect.
      return Reply.of(
          200,
          "text/event-stream",
          Bytes.utf8(": " + ErrorReader.description(e) + "\nretry: 1000\n\n"));
    }
  }

  private Reply stream(Request request) throws InterruptedException {
    ScanRequest.Builder range = RangeEndpoint.range(request);
    var asked =
        WatchRequest.newBuilder()
            .setKeyspace(request.keyspace())
            .setStart(range.getStart())
            .setEnd(range.getEnd())
            .setOldValues(request.flag("old_values"))
            .setPosition(
                request.has("Last-Event-ID")
                    ? request.header("Last-Event-ID")
                    : request.text("position"));
    if (request.isGiven("after")) {
      if (!request.text("after").matches("\\d{1,18}")) {
        throw Problems.invalid("after must be a version, such as 42");
      }
      asked.setAfterVersion(Long.parseLong(request.text("after")));
    }
    Watcher watcher = KeyValueService.watch(nodes.serving(), histories, asked.build());
    // It reads once before it answers, so that HISTORY_GONE can be the status.
    return new Reply(
        200,
        Map.of("Content-Type", "text/event-stream", "X-Accel-Buffering", "no"),
        event(watcher.next()),
        () -> watcher.hasNext() ? event(watcher.next()) : null);
  }

  private static Bytes event(WatchResponse response) {
    return Bytes.utf8("id: " + response.getPosition() + "\ndata: ")
        .concat(Reply.line(response.getChangesList().stream().map(WatchEndpoint::json).toList()))
        .concat(Bytes.utf8("\n"));
  }

  private static Map<String, Object> json(Change change) {
    var entry =
        Entry.newBuilder()
            .setKey(change.getKey())
            .setValue(change.getValue())
            .setVersion(change.getVersion())
            .setExpiresAtMs(change.getExpiresAtMs());
    Map<String, Object> json = Entries.of(entry.build(), !change.hasValue());
    json.put("deleted", !change.hasValue());
    json.put("written_at_ms", change.getWrittenAtMs());
    if (change.hasOldValue()) {
      Entries.putValue(json, "old_value", change.getOldValue());
    }
    if (change.getOldValueUnknown()) {
      json.put("old_value_unknown", true);
    }
    return json;
  }
}
