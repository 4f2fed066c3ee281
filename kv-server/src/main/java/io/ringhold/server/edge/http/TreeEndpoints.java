package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Scan;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keys as folders, with their sizes. To permissions, quotas and the audit log these are scans.
record TreeEndpoints(NodeHolder nodes) {
  Reply level(Request request) {
    Scan.Options all = RangeEndpoint.options(request, nodes.requests().cursorTag(), 0);
    TreeLevel.Pages pages =
        (from, rows) ->
            read(request, new Scan.Options(all.keyspace(), from, all.end(), false, rows, null));
    TreeLevel level = TreeLevel.read(request.bytes("prefix"), all.start(), pages);
    return reply(
        Map.of("children", level.children().stream().map(this::json).toList()), level.resume());
  }

  Reply size(Request request) {
    Scan.Page page = read(request, RangeEndpoint.options(request, nodes.requests().cursorTag(), 0));
    KeyspaceSize size =
        page.entries().stream().map(TreeLevel::size).reduce(KeyspaceSize.NONE, KeyspaceSize::plus);
    return reply(Map.of("keys", size.keys(), "bytes", size.bytes()), page.resume());
  }

  private Scan.Page read(Request request, Scan.Options options) {
    return nodes.requests().scan(request.caller(), options).orThrow().next().orThrow();
  }

  private Map<String, Object> json(TreeLevel.Child child) {
    Map<String, Object> json = new LinkedHashMap<>();
    switch (child) {
      case TreeLevel.Folder(var prefix, var size, var complete) -> {
        json.put("prefix", requireNonNull(prefix.text()));
        json.put("keys", size.keys());
        json.put("bytes", size.bytes());
        json.put("complete", complete);
      }
      case TreeLevel.Key(var key, var bytes, var expiresAtMs, var leased) -> {
        Entries.put(json, "key", key);
        json.put("bytes", bytes);
        json.put("ttl_ms", nodes.requests().ttlMsUntil(expiresAtMs));
        json.put("leased", leased);
      }
    }
    return json;
  }

  private Reply reply(Map<String, Object> members, @Nullable Bytes resume) {
    Map<String, Object> json = new HashMap<>(members);
    if (resume != null) {
      json.put("cursor", nodes.requests().cursorTag().addTo(new Cursor(resume, null).text()));
    }
    return Reply.json(json);
  }
}
