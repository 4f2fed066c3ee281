package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.request.CursorTag;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.Requests;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The job that adds up the keys of a range, and perhaps their bytes.
///
/// A successful answer has the sum of all keys that no earlier one has reported. So the cursor of
/// an error carries the sum so far, and the cursor of a step, whose sum the caller has, does not.
///
/// @param next where the next step begins; null when the range is complete
/// @param isFromStart whether `sum` begins with the range, because no answer has reported a part
record RangeSum(Source source, @Nullable PageCursor next, KeyspaceSize sum, boolean isFromStart)
    implements Job<RangeSum> {
  private static final Pattern WITH_SUM =
      Pattern.compile("(\\d{1,18}):(\\d{1,18}):(all|rest):(.+)");

  /// What one step has read, and where the next begins.
  record Part(KeyspaceSize size, @Nullable PageCursor next) {
    Part(KeyspaceSize size, @Nullable Bytes resume, String snapshot) {
      this(size, resume == null ? null : PageCursor.after(resume, snapshot));
    }
  }

  record Source(Function<PageCursor, Part> read, CursorTag tag, Consumer<String> endSnapshot) {}

  /// Returns the job that a request asks for. It reads a snapshot unless the request declines.
  ///
  /// @param read reads the first part of a range, and ends its snapshot after the last part
  static RangeSum of(Requests requests, ApiRequest request, Function<PagedScan.Options, Part> read)
      throws InterruptedException {
    var source =
        new Source(
            from -> read.apply(RangeEndpoint.options(request, from, 0)),
            requests.cursorTag(),
            requests::endSnapshot);
    String cursor = request.text("cursor");
    return cursor.isEmpty()
        ? fromStart(source, snapshot(requests, request))
        : resumed(source, cursor, request.choice("snapshot"));
  }

  /// Returns the snapshot with which a sum begins: empty for a new one, and null for none.
  static @Nullable String snapshot(Requests requests, ApiRequest request)
      throws InterruptedException {
    if (request.choice("snapshot") instanceof Boolean asked) {
      return asked ? "" : null;
    }
    return requests.defaultSnapshot(request.caller(), request.keyspace(), request.level());
  }

  static RangeSum fromStart(Source source, @Nullable String snapshot) {
    return new RangeSum(source, new PageCursor(Bytes.EMPTY, snapshot), KeyspaceSize.NONE, true);
  }

  static RangeSum resumed(Source source, String cursor, @Nullable Boolean inSnapshot) {
    String text = source.tag().removeFrom(cursor);
    Matcher parts = WITH_SUM.matcher(text);
    if (!parts.matches()) {
      return new RangeSum(source, PageCursor.of(text, inSnapshot), KeyspaceSize.NONE, false);
    }
    var sum = new KeyspaceSize(Long.parseLong(parts.group(2)), Long.parseLong(parts.group(1)));
    return new RangeSum(
        source, PageCursor.of(parts.group(4), inSnapshot), sum, parts.group(3).equals("all"));
  }

  @Override
  public RangeSum step() {
    Part part = source.read().apply(requireNonNull(next));
    return new RangeSum(source, part.next(), sum.plus(part.size()), isFromStart);
  }

  @Override
  public boolean hasAnswer() {
    return next == null;
  }

  @Override
  public String cursor() {
    String rest = cursorOfRest();
    return rest.isEmpty()
        ? ""
        : sum.keys() + ":" + sum.bytes() + (isFromStart ? ":all:" : ":rest:") + rest;
  }

  /// Returns the cursor for a caller who has got the sum so far, and adds the rest to it.
  String cursorOfRest() {
    return next == null || next.resume().length() == 0 ? "" : source.tag().addTo(next.text());
  }

  @Override
  public long read() {
    return sum.keys();
  }

  @Override
  public @Nullable RangeSum restart() {
    return isFromStart && next != null && next.snapshot() != null ? fromStart(source, "") : null;
  }

  @Override
  public void release() {
    if (next != null && next.snapshot() instanceof String snapshot) {
      source.endSnapshot().accept(snapshot);
    }
  }
}
