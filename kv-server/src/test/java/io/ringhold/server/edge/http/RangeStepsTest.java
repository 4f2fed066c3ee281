package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.request.RangeStep;
import io.ringhold.server.request.Result;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RangeStepsTest {
  private static final RangeStep FIRST = new RangeStep(3, Bytes.utf8("m"), "cut");
  private static final Result<RangeStep> LAST = new Result.Done<>(new RangeStep(2, null, "cut"));

  private static RangeStep walk(Result<RangeStep> second, boolean hasTime) {
    var start = new Cursor(Bytes.EMPTY, "");
    Map<Cursor, Result<RangeStep>> steps =
        Map.of(start, new Result.Done<>(FIRST), new Cursor(Bytes.utf8("m"), "cut"), second);
    return RangeSteps.walk(start, from -> requireNonNull(steps.get(from)), () -> hasTime);
  }

  @Test
  void stepsAddUpInOneSnapshotWhileThereIsTime() {
    assertThat(walk(LAST, true)).isEqualTo(new RangeStep(5, null, "cut"));
    assertThat(walk(LAST, false)).isEqualTo(FIRST);
  }

  @Test
  void aRefusalDoesNotHideWhatWasDeleted() {
    assertThat(walk(new Result.Failed<>(Errors.overloaded("nothing was done")), true))
        .isEqualTo(FIRST);
  }

  @Test
  void aStepInDoubtGivesNoNumber() {
    var doubt = Errors.invalid(Errors.INDETERMINATE, "perhaps");
    assertThatThrownBy(() -> walk(new Result.Failed<>(doubt), true)).isSameAs(doubt);
  }
}
