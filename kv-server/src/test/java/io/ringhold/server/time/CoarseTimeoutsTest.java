package io.ringhold.server.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CoarseTimeoutsTest {
  private final Queue<Runnable> looks = new ArrayDeque<>();
  private long now;
  private final CoarseTimeouts alarms = new CoarseTimeouts(() -> now, looks::add);

  @Test
  void oneLookServesAllWaitsAndNoneFollowsTheLast() {
    var late = until(20);
    var early = until(10);
    lookAt(9);
    assertThat(early).isNotDone();
    lookAt(10);
    assertThat(early.exceptionNow()).isInstanceOf(TimeoutException.class);
    assertThat(late.complete("in time")).isTrue();
    lookAt(11);
    assertThat(looks).isEmpty();
  }

  @Test
  void aWaitThatBeginsDuringALookIsNotForgotten() {
    var second = until(1).exceptionallyCompose(_ -> until(2));
    lookAt(1);
    assertThat(second).isNotDone();
    lookAt(2);
    assertThat(second).isCompletedExceptionally();
  }

  private CompletableFuture<String> until(long nanos) {
    return alarms.within(new Deadline(nanos), new CompletableFuture<>());
  }

  private void lookAt(long nanos) {
    now = nanos;
    assertThat(looks).hasSize(1);
    looks.remove().run();
  }
}
