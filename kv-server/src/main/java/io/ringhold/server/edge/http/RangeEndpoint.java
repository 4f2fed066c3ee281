package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.edge.kv.Scan;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.wire.Responses;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A range of keys: one page with a cursor, or all of it as a stream of lines.
record RangeEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  private static final String NDJSON = "application/x-ndjson";
  private static final int PAGE_ROWS = 100;

  @Override
  public Reply answer(Request request) throws InterruptedException {
    boolean streams = request.header("Accept").contains(NDJSON);
    boolean keysOnly = request.flag("keys_only");
    var scan =
        new Scan(
            nodes.serving(),
            range(request)
                .setKeyspace(request.keyspace())
                .setLevel(request.level())
                .setLimit(limit(request, streams ? 0 : PAGE_ROWS))
                .build());
    ScanPage first = scan.next();
    if (streams) {
      return new Reply(
          200,
          Map.of("Content-Type", NDJSON),
          lines(first, keysOnly),
          () -> scan.hasNext() ? lines(scan.next(), keysOnly) : null);
    }
    var entries =
        first.getEntriesList().stream().map(entry -> Entries.of(entry, keysOnly)).toList();
    return first.hasResume()
        ? Reply.json(
            Map.of(
                "entries",
                entries,
                "cursor",
                Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(first.getResume().toByteArray())))
        : Reply.json(Map.of("entries", entries));
  }

  /// The keys that `prefix`, `from`, `to` and `cursor` all allow.
  static ScanRequest.Builder range(Request request) {
    boolean reverse = request.flag("reverse");
    Bytes cursor = cursor(request);
    Bytes prefix = Bytes.wrap(request.bytes("prefix").toByteArray());
    Bytes from =
        Collections.max(
            List.of(
                prefix,
                Bytes.wrap(request.bytes("from").toByteArray()),
                reverse ? Bytes.EMPTY : cursor));
    Bytes to =
        Stream.of(
                requireNonNullElse(prefix.successorOfPrefix(), Bytes.EMPTY),
                Bytes.wrap(request.bytes("to").toByteArray()),
                reverse ? cursor : Bytes.EMPTY)
            .filter(end -> end.length() > 0)
            .min(Comparator.naturalOrder())
            .orElse(Bytes.EMPTY);
    return ScanRequest.newBuilder()
        .setStart(Responses.wrap(from))
        .setEnd(Responses.wrap(to))
        .setReverse(reverse);
  }

  private static Bytes cursor(Request request) {
    try {
      return Bytes.wrap(Base64.getUrlDecoder().decode(request.text("cursor")));
    } catch (IllegalArgumentException _) {
      throw Problems.invalid("the cursor is damaged; send that of the last page unchanged");
    }
  }

  private static long limit(Request request, long otherwise) {
    String limit = request.text("limit");
    if (!limit.matches("|[1-9]\\d{0,17}")) {
      throw Problems.invalid("limit must be a whole number above 0");
    }
    return limit.isEmpty() ? otherwise : Long.parseLong(limit);
  }

  private static Bytes lines(ScanPage page, boolean keysOnly) {
    var lines = new ByteArrayOutputStream();
    page.getEntriesList()
        .forEach(entry -> lines.writeBytes(Reply.line(Entries.of(entry, keysOnly)).array()));
    return Bytes.wrap(lines.toByteArray());
  }
}
