package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.Requests;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// HTTP endpoints that list keys as folders with sizes. For permissions, quotas and the audit log
/// they count as scans.
record TreeEndpoints(NodeHolder nodes) {
  ApiResponse level(ApiRequest request) throws InterruptedException {
    Requests requests = nodes.requests();
    // Each page has a snapshot of its own, so the cursor names none.
    Bytes resume =
        PageCursor.of(requests.cursorTag().removeFrom(request.text("cursor")), false).resume();
    var from = new PageCursor(resume, RangeSum.snapshot(requests, request));
    var start = new FolderJob(requests, request, RangeEndpoint.options(request, from, 0));
    FolderJob done = StepLoop.of(nodes, request, request.flag("steps")).run(start);
    done.release();
    FolderListing level = requireNonNull(done.listing());
    Map<String, Object> json = new HashMap<>();
    json.put("children", level.children().stream().map(this::json).toList());
    if (level.resume() instanceof Bytes next) {
      json.put("cursor", requests.cursorTag().addTo(new PageCursor(next, null).text()));
    }
    return ApiResponse.json(json);
  }

  ApiResponse size(ApiRequest request) throws InterruptedException {
    RangeSum start = RangeSum.of(nodes.requests(), request, rest -> firstPage(request, rest));
    RangeSum done = StepLoop.of(nodes, request, request.flag("steps")).run(start);
    return ApiResponse.page(
        Map.of("keys", done.sum().keys(), "bytes", done.sum().bytes()), done.cursorOfRest());
  }

  private RangeSum.Part firstPage(ApiRequest request, PagedScan.Options range) {
    Requests requests = nodes.requests();
    PagedScan.Page page = requests.scan(request.caller(), range).orThrow().nextOrEndSnapshot();
    if (page.resume() == null) {
      requests.endSnapshot(page.snapshot());
    }
    KeyspaceSize size =
        page.entries().stream()
            .map(FolderListing::size)
            .reduce(KeyspaceSize.NONE, KeyspaceSize::plus);
    return new RangeSum.Part(size, page.resume(), page.snapshot());
  }

  private Map<String, Object> json(FolderListing.Child child) {
    Map<String, Object> json = new LinkedHashMap<>();
    switch (child) {
      case FolderListing.Folder(var prefix, var size, var rest) -> {
        json.put("prefix", requireNonNull(prefix.text()));
        json.put("keys", size.keys());
        json.put("bytes", size.bytes());
        json.put("complete", rest == null);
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
}
