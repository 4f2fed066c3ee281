package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.request.RangeStep;
import io.ringhold.server.request.Result;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Takes steps through a range for a while, so that an everyday job needs one request.
final class RangeSteps {
  private RangeSteps() {}

  /// A refusal after the first step only ends the walk: it would say that nothing was changed. If
  /// it lasts, the next request meets it.
  ///
  /// @param from takes the step that begins there
  static RangeStep walk(
      Cursor start, Function<Cursor, Result<RangeStep>> from, BooleanSupplier goesOn) {
    RangeStep all = from.apply(start).orThrow();
    while (all.resume() instanceof Bytes resume && goesOn.getAsBoolean()) {
      Result<RangeStep> next = from.apply(Cursor.after(resume, all.snapshot()));
      if (next instanceof Result.Failed<RangeStep>(var why) && !why.isIndeterminate()) {
        break;
      }
      RangeStep step = next.orThrow();
      all = new RangeStep(all.keys() + step.keys(), step.resume(), step.snapshot());
    }
    return all;
  }
}
