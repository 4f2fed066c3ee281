package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.request.RangeProgress;
import io.ringhold.server.request.Result;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RangeStepsTest {
  private static final RangeProgress FIRST = new RangeProgress(3, Bytes.utf8("m"), "cut");
  private static final Result<RangeProgress> LAST =
      new Result.Done<>(new RangeProgress(2, null, "cut"));

  private static RangeProgress walk(Result<RangeProgress> second, boolean hasTime) {
    var start = new PageCursor(Bytes.EMPTY, "");
    Map<PageCursor, Result<RangeProgress>> steps =
        Map.of(start, new Result.Done<>(FIRST), new PageCursor(Bytes.utf8("m"), "cut"), second);
    return RangeSteps.walk(start, from -> requireNonNull(steps.get(from)), () -> hasTime);
  }

  @Test
  void stepsAddUpInOneSnapshotWhileThereIsTime() {
    assertThat(walk(LAST, true)).isEqualTo(new RangeProgress(5, null, "cut"));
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
