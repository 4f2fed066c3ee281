package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.server.shard.Receipt;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The HTTP response of an endpoint: status, headers and a body that may be streamed.
///
/// @param rest null unless the body goes on as a stream
record ApiResponse(int status, Map<String, String> headers, Bytes body, @Nullable Parts rest) {
  static final String JSON = "application/json";

  interface Parts {
    /// Returns the next part of the body, or null after the last part.
    @Nullable Bytes next() throws InterruptedException;

    /// Called when the stream has ended, also by a failure or because the client has gone.
    default void close() {}
  }

  static ApiResponse of(int status, String type, Bytes body) {
    return new ApiResponse(status, Map.of("Content-Type", type), body, null);
  }

  static ApiResponse json(Map<String, ?> members) {
    return of(200, JSON, line(new TreeMap<>(members)));
  }

  /// Returns one JSON page of a result, with `complete` and the cursor for the next request.
  ///
  /// @param cursor empty if this is the last one
  static ApiResponse page(Map<String, ?> members, String cursor) {
    Map<String, Object> page = new HashMap<>(members);
    page.put("complete", cursor.isEmpty());
    if (!cursor.isEmpty()) {
      page.put("cursor", cursor);
    }
    return json(page);
  }

  static Bytes line(Object json) {
    return JsonText.of(json).bytes().concat(Bytes.utf8("\n"));
  }

  static String text(Receipt receipt) {
    return receipt.shard() + ":" + receipt.term() + ":" + receipt.index();
  }

  ApiResponse with(String header, Object value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(header, value.toString());
    return new ApiResponse(status, more, body, rest);
  }
}
