package io.ringhold.server.edge.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseDelayTest {
  private static final long MS = 1_000_000;

  private record Pending(Duration delay, Runnable task) {}

  private final List<Pending> timers = new ArrayList<>();
  private final ResponseDelay delay =
      new ResponseDelay(
          3,
          0,
          new Deadline(3_000 * MS),
          (time, task) -> {
            var timer = new Pending(time, task);
            timers.add(timer);
            return () -> timers.remove(timer);
          });
  private int sends;

  @ParameterizedTest
  @CsvSource({"0, 1", "7, 7", "900, 20"})
  void responsesWaitAsLongAsTheMessageHasTakenWithinLimits(long takenMs, long waitMs) {
    assertThat(holdsNextAt(takenMs)).isTrue();
    assertThat(timers).extracting(Pending::delay).containsExactly(Duration.ofMillis(waitMs));
  }

  @Test
  void theLastResponseEndsTheWaitAndCancelsTheOnlyTimer() {
    assertThat(holdsNextAt(1)).isTrue();
    assertThat(holdsNextAt(2)).isTrue();
    assertThat(timers).hasSize(1);
    assertThat(holdsNextAt(3)).isFalse();
    assertThat(timers).isEmpty();
  }

  @Test
  void aResponseAfterTheTimerGetsATimerOfItsOwn() {
    assertThat(holdsNextAt(1)).isTrue();
    timers.removeFirst().task().run();
    assertThat(holdsNextAt(5)).isTrue();
    timers.removeFirst().task().run();
    assertThat(sends).isEqualTo(2);
  }

  @Test
  void nothingIsHeldShortlyBeforeTheDeadline() {
    assertThat(holdsNextAt(2_799)).isTrue();
    assertThat(holdsNextAt(2_800)).isFalse();
    assertThat(timers).isEmpty();
  }

  private boolean holdsNextAt(long ms) {
    delay.noteReady();
    return delay.holds(ms * MS, () -> sends++);
  }
}
