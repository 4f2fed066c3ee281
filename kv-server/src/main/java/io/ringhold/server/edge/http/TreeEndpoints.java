package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.PagedScan;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// HTTP endpoints that list keys as folders with sizes. For permissions, quotas and the audit log
/// they count as scans.
record TreeEndpoints(NodeHolder nodes) {
  ApiResponse level(ApiRequest request) {
    PagedScan.Options all = RangeEndpoint.options(request, nodes.requests().cursorTag(), 0);
    FolderListing.Pages pages =
        (from, rows) ->
            read(
                request, new PagedScan.Options(all.keyspace(), from, all.end(), false, rows, null));
    FolderListing level = FolderListing.read(request.bytes("prefix"), all.start(), pages);
    return reply(
        Map.of("children", level.children().stream().map(this::json).toList()), level.resume());
  }

  ApiResponse size(ApiRequest request) {
    PagedScan.Page page =
        read(request, RangeEndpoint.options(request, nodes.requests().cursorTag(), 0));
    KeyspaceSize size =
        page.entries().stream()
            .map(FolderListing::size)
            .reduce(KeyspaceSize.NONE, KeyspaceSize::plus);
    return reply(Map.of("keys", size.keys(), "bytes", size.bytes()), page.resume());
  }

  private PagedScan.Page read(ApiRequest request, PagedScan.Options options) {
    return nodes.requests().scan(request.caller(), options).orThrow().next().orThrow();
  }

  private Map<String, Object> json(FolderListing.Child child) {
    Map<String, Object> json = new LinkedHashMap<>();
    switch (child) {
      case FolderListing.Folder(var prefix, var size, var complete) -> {
        json.put("prefix", requireNonNull(prefix.text()));
        json.put("keys", size.keys());
        json.put("bytes", size.bytes());
        json.put("complete", complete);
      }
      case FolderListing.Key(var key, var bytes, var expiresAtMs, var leased) -> {
        EntryJson.put(json, "key", key);
        json.put("bytes", bytes);
        json.put("ttl_ms", nodes.requests().ttlMsUntil(expiresAtMs));
        json.put("leased", leased);
      }
    }
    return json;
  }

  private ApiResponse reply(Map<String, Object> members, @Nullable Bytes resume) {
    Map<String, Object> json = new HashMap<>(members);
    if (resume != null) {
      json.put("cursor", nodes.requests().cursorTag().addTo(new PageCursor(resume, null).text()));
    }
    return ApiResponse.json(json);
  }
}
