package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.request.CursorTag;
import io.ringhold.server.request.RangeProgress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The job that deletes the keys of a range.
///
/// @param delete deletes the first keys that the range has from a cursor on
/// @param next where the next step begins; null when the range is complete
record RangeDeletion(
    Function<PageCursor, RangeProgress> delete,
    CursorTag tag,
    @Nullable PageCursor next,
    long changed)
    implements Job<RangeDeletion> {
  @Override
  public RangeDeletion step() {
    RangeProgress step = delete.apply(requireNonNull(next));
    PageCursor after = step.resume() instanceof Bytes resume ? new PageCursor(resume, null) : null;
    return new RangeDeletion(delete, tag, after, changed + step.keys());
  }

  @Override
  public boolean hasAnswer() {
    return next == null;
  }

  @Override
  public String cursor() {
    return next == null ? "" : tag.addTo(next.text());
  }
}
