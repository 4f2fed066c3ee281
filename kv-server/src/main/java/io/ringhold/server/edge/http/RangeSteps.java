package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.request.RangeProgress;
import io.ringhold.server.request.Result;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Repeats the steps of a range count or delete for a while, so most need one HTTP request.
final class RangeSteps {
  private RangeSteps() {}

  /// Counts or deletes a range in steps: one, and more while `goesOn` is true. If a later step is
  /// refused, it returns the progress so far, as the error would claim that nothing was changed.
  ///
  /// @param from runs the step that begins at a cursor
  static RangeProgress walk(
      PageCursor start, Function<PageCursor, Result<RangeProgress>> from, BooleanSupplier goesOn) {
    RangeProgress all = from.apply(start).orThrow();
    while (all.resume() instanceof Bytes resume && goesOn.getAsBoolean()) {
      Result<RangeProgress> next = from.apply(PageCursor.after(resume, all.snapshot()));
      if (next instanceof Result.Failed<RangeProgress>(var why) && !why.isIndeterminate()) {
        break;
      }
      RangeProgress step = next.orThrow();
      all = new RangeProgress(all.keys() + step.keys(), step.resume(), step.snapshot());
    }
    return all;
  }
}
