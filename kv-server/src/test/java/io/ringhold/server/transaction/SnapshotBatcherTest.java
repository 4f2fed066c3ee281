package io.ringhold.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.ring.Sharding;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class SnapshotBatcherTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final Deadline LATE = new Deadline(Duration.ofMinutes(1).toNanos());

  private record Attempt(List<String> readers, Deadline deadline, CompletableFuture<String> pin) {}

  private final ManualTimers time = new ManualTimers();
  private final BlockingQueue<Attempt> attempts = new LinkedBlockingQueue<>();
  private final BlockingQueue<SnapshotToken> released = new LinkedBlockingQueue<>();
  private final SnapshotBatcher batcher = new SnapshotBatcher(time, this::take, released::add);

  @Test
  void requestsShareTheNextAttemptAndNeverOneThatHasBegun() throws Exception {
    var first = batcher.join(LATE);
    Attempt running = attempts.take();
    var second = batcher.join(LATE);
    var third = batcher.join(LATE);
    running.pin().complete("earlier");
    Attempt next = attempts.take();
    next.pin().complete("later");

    assertThat(first.get().pin()).isEqualTo("earlier");
    assertThat(List.of(second.get(), third.get()))
        .allMatch(token -> token.pin().equals("later"))
        .allMatch(token -> SnapshotToken.of(token.text()).equals(token))
        .extracting(SnapshotToken::reader)
        .doesNotHaveDuplicates()
        .isEqualTo(next.readers());
  }

  @Test
  void anAttemptThatHangsHoldsUpOthersOnlyForItsTurn() throws Exception {
    var stuck = batcher.join(LATE);
    Attempt hanging = attempts.take();
    var next = batcher.join(LATE);
    time.fire(SnapshotBatcher.TURN_MAX);
    attempts.take().pin().complete("pin");

    assertThat(next).succeedsWithin(SOON);
    assertThat(stuck).isNotDone();
    hanging.pin().completeExceptionally(Errors.overloaded("no answer"));
    assertThat(stuck).failsWithin(SOON).withThrowableThat().withMessageContaining("no answer");
  }

  @Test
  void aRequestThatTimesOutFailsAloneAndItsShareIsReleased() throws Exception {
    var _ = batcher.join(LATE);
    Attempt running = attempts.take();
    Duration brief = Duration.ofMillis(5);
    var hurried = batcher.join(time.after(brief));
    var patient = batcher.join(LATE);
    running.pin().complete("earlier");
    Attempt shared = attempts.take();
    time.fire(brief);
    shared.pin().complete("later");

    assertThat(shared.deadline()).isEqualTo(LATE);
    assertThat(hurried).isCompletedExceptionally();
    assertThat(List.of(released.take().reader(), patient.get().reader()))
        .isEqualTo(shared.readers());
  }

  private SnapshotToken take(List<String> readers, Deadline deadline) {
    var attempt = new Attempt(readers, deadline, new CompletableFuture<>());
    attempts.add(attempt);
    return new SnapshotToken(attempt.pin().join(), Sharding.equal(1), List.of("a"), 1);
  }

  /// A clock that stands still. The test runs the newest timer of a given delay.
  private static final class ManualTimers implements Time {
    private final Map<Long, Runnable> timers = new ConcurrentHashMap<>();

    void fire(Duration delay) {
      timers.getOrDefault(delay.toNanos(), () -> {}).run();
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public void pass(Duration pause) {}

    @Override
    public Future<?> schedule(long delayNanos, Runnable task) {
      timers.put(delayNanos, task);
      return new CompletableFuture<Void>();
    }
  }
}
