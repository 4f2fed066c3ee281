package io.ringhold.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.request.RangeStep;
import io.ringhold.server.request.Result;
import org.junit.jupiter.api.Test;

class RangeStepsTest {
  private static final RangeStep FIRST = new RangeStep(3, Bytes.utf8("m"));
  private static final Result<RangeStep> LAST = new Result.Done<>(new RangeStep(2, null));

  private static RangeStep walk(Result<RangeStep> second, boolean hasTime) {
    return RangeSteps.walk(
        Bytes.EMPTY, from -> from.length() == 0 ? new Result.Done<>(FIRST) : second, () -> hasTime);
  }

  @Test
  void stepsAddUpWhileThereIsTime() {
    assertThat(walk(LAST, true)).isEqualTo(new RangeStep(5, null));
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
