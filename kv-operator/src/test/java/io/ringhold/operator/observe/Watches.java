package io.ringhold.operator.observe;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/// The changes in an [ApiServer], and who listens to them. That server's lock guards it.
final class Watches {
  private record Change(String type, String path, JsonNode object) {}

  private record Watch(HttpExchange call, BiPredicate<String, JsonNode> wants) {}

  private final List<Change> changes = new ArrayList<>();
  private final List<Watch> open = new ArrayList<>();
  private boolean stalled;

  /// The `resourceVersion` of the last change.
  int version() {
    return changes.size();
  }

  void stall() {
    stalled = true;
  }

  void open(HttpExchange call, int after, BiPredicate<String, JsonNode> wants) throws IOException {
    call.sendResponseHeaders(200, 0);
    // Over plain HTTP, the client counts a watch as working only from its first byte.
    call.getResponseBody().write(' ');
    call.getResponseBody().flush();
    Watch watch = new Watch(call, wants);
    open.add(watch);
    for (Change change : changes.subList(after, changes.size())) {
      tell(watch, change);
    }
  }

  void add(String type, String path, JsonNode object) throws IOException {
    changes.add(new Change(type, path, object));
    for (Watch watch : open) {
      tell(watch, changes.getLast());
    }
  }

  private void tell(Watch watch, Change change) throws IOException {
    if (!stalled && watch.wants().test(change.path(), change.object())) {
      String line = "{\"type\":\"%s\",\"object\":%s}\n".formatted(change.type(), change.object());
      watch.call().getResponseBody().write(line.getBytes(UTF_8));
      watch.call().getResponseBody().flush();
    }
  }
}
