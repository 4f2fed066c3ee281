package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.request.RangeProgress;
import io.ringhold.server.request.Result;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Repeats the steps of a range count or delete for a while, so most need one HTTP request.
final class RangeSteps {
  private RangeSteps() {}

  /// A refusal after the first step only ends the walk: it would say that nothing was changed. If
  /// it lasts, the next request meets it.
  ///
  /// @param from takes the step that begins there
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
