package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.CursorTag;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Scan;
import java.io.ByteArrayOutputStream;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A range of keys: one page with a cursor, or all of it as a stream of lines.
record RangeEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  private static final String NDJSON = "application/x-ndjson";
  private static final int PAGE_ROWS = 100;

  @Override
  public Reply answer(Request request) {
    boolean streams = request.header("Accept").contains(NDJSON);
    boolean keysOnly = request.flag("keys_only");
    Requests requests = nodes.requests();
    Scan.Options options =
        options(request, requests.cursorTag(), limit(request, streams ? 0 : PAGE_ROWS));
    Scan scan = requests.scan(request.caller(), options).orThrow();
    if (streams) {
      return new Reply(
          200,
          Map.of("Content-Type", NDJSON),
          lines(scan.next().orThrow(), keysOnly),
          new LaterPages(scan, keysOnly));
    }
    Scan.Page first = scan.next().orThrow();
    var entries = first.entries().stream().map(entry -> Entries.of(entry, keysOnly)).toList();
    if (!(first.resume() instanceof Bytes resume)) {
      requests.endSnapshot(first.snapshot());
      return Reply.json(Map.of("entries", entries));
    }
    String cursor = requests.cursorTag().addTo(Cursor.after(resume, first.snapshot()).text());
    return Reply.json(Map.of("entries", entries, "cursor", cursor));
  }

  private record LaterPages(Scan scan, boolean keysOnly) implements Reply.Parts {
    @Override
    public @Nullable Bytes next() {
      return scan.hasNext() ? lines(scan.next().orThrow(), keysOnly) : null;
    }

    /// A stream has no cursor, so nobody can read on after its limit or a failure.
    @Override
    public void close() {
      scan.endSnapshot();
    }
  }

  /// The keys that `prefix`, `from`, `to` and `cursor` all allow.
  static Scan.Options options(Request request, CursorTag tag, long limit) {
    boolean reverse = request.flag("reverse");
    Cursor cursor = Cursor.of(tag.removeFrom(request.text("cursor")), request.flag("snapshot"));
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
    return new Scan.Options(
        request.keyspace(),
        from,
        to,
        reverse,
        limit,
        request.level(),
        request.flag("keys_only"),
        cursor.snapshot());
  }

  private static long limit(Request request, long otherwise) {
    String limit = request.text("limit");
    if (!limit.matches("|[1-9]\\d{0,17}")) {
      throw Problems.invalid("limit must be a whole number above 0");
    }
    return limit.isEmpty() ? otherwise : Long.parseLong(limit);
  }

  private static Bytes lines(Scan.Page page, boolean keysOnly) {
    var lines = new ByteArrayOutputStream();
    page.entries()
        .forEach(entry -> lines.writeBytes(Reply.line(Entries.of(entry, keysOnly)).array()));
    return Bytes.wrap(lines.toByteArray());
  }
}
