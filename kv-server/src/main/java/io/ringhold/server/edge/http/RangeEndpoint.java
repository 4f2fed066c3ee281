package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.CursorTag;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.Requests;
import java.io.ByteArrayOutputStream;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves `GET kv/range`: scans one page with a cursor, or streams the whole range as NDJSON.
record RangeEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  private static final String NDJSON = "application/x-ndjson";
  private static final int PAGE_ROWS = 100;

  @Override
  public ApiResponse answer(ApiRequest request) {
    boolean streams = request.hasMediaType("Accept", NDJSON);
    boolean keysOnly = request.flag("keys_only");
    Requests requests = nodes.requests();
    PagedScan.Options options =
        options(
            request,
            cursor(request, requests.cursorTag()),
            limit(request, streams ? 0 : PAGE_ROWS));
    PagedScan scan = requests.scan(request.caller(), options).orThrow();
    if (streams) {
      return new ApiResponse(
          200,
          Map.of("Content-Type", NDJSON),
          lines(scan.next().orThrow(), keysOnly),
          new LaterPages(scan, keysOnly));
    }
    PagedScan.Page first = scan.next().orThrow();
    var entries = first.entries().stream().map(entry -> EntryJson.of(entry, keysOnly)).toList();
    if (!(first.resume() instanceof Bytes resume)) {
      requests.endSnapshot(first.snapshot());
      return ApiResponse.json(Map.of("entries", entries));
    }
    String cursor = requests.cursorTag().addTo(PageCursor.after(resume, first.snapshot()).text());
    return ApiResponse.json(Map.of("entries", entries, "cursor", cursor));
  }

  private record LaterPages(PagedScan scan, boolean keysOnly) implements ApiResponse.Parts {
    @Override
    public @Nullable Bytes next() {
      return scan.hasNext() ? lines(scan.next().orThrow(), keysOnly) : null;
    }

    /// Ends the scan's snapshot: a stream has no cursor, so nobody can continue it.
    @Override
    public void close() {
      scan.endSnapshot();
    }
  }

  /// Parses the request's cursor. `tag` checks that it is from this cluster.
  static PageCursor cursor(ApiRequest request, CursorTag tag) {
    return PageCursor.of(tag.removeFrom(request.text("cursor")), request.flag("snapshot"));
  }

  /// Parses the scan options. The range is the intersection of `prefix`, `from` and `to`, less what
  /// the pages before `cursor` have covered.
  static PagedScan.Options options(ApiRequest request, PageCursor cursor, long limit) {
    boolean reverse = request.flag("reverse");
    Bytes resume = cursor.resume();
    Bytes prefix = request.bytes("prefix");
    Bytes from =
        Collections.max(List.of(prefix, request.bytes("from"), reverse ? Bytes.EMPTY : resume));
    Bytes afterPrefix = requireNonNullElse(prefix.successorOfPrefix(), Bytes.EMPTY);
    Bytes to =
        Stream.of(afterPrefix, request.bytes("to"), reverse ? resume : Bytes.EMPTY)
            .filter(end -> end.length() > 0)
            .min(Comparator.naturalOrder())
            .orElse(Bytes.EMPTY);
    return new PagedScan.Options(
        request.keyspace(),
        from,
        to,
        reverse,
        limit,
        request.level(),
        request.flag("keys_only"),
        cursor.snapshot());
  }

  private static long limit(ApiRequest request, long otherwise) {
    String limit = request.text("limit");
    if (!limit.matches("|[1-9]\\d{0,17}")) {
      throw HttpErrors.invalid("limit must be a whole number above 0");
    }
    return limit.isEmpty() ? otherwise : Long.parseLong(limit);
  }

  private static Bytes lines(PagedScan.Page page, boolean keysOnly) {
    var lines = new ByteArrayOutputStream();
    for (var entry : page.entries()) {
      lines.writeBytes(ApiResponse.line(EntryJson.of(entry, keysOnly)).array());
    }
    return Bytes.wrap(lines.toByteArray());
  }
}
