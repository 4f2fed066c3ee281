package io.ringhold.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.PeerBatcher;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class ForwardLingerTest implements Time {
  private static final long MS = 1_000_000;

  private final List<List<PointRequest>> sent = new ArrayList<>();
  private final List<Long> delays = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private long now;
  private final PeerBatcher<PointRequest> queue = ForwardLinger.batcher(this, sent::add);

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public void pass(Duration time) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<?> schedule(long delayNanos, Runnable task) {
    delays.add(delayNanos);
    timers.add(task);
    return new CompletableFuture<>();
  }

  private void passLongestLinger(long nanos) {
    now += nanos;
    List.copyOf(timers).forEach(Runnable::run);
  }

  private PointRequest add() {
    var request = new PointRequest(PipelineRequest.One.getDefaultInstance(), new Deadline(0));
    queue.add(request);
    return request;
  }

  private static void answer(PointRequest request) {
    request.response().complete(PipelineResponse.One.getDefaultInstance());
  }

  /// Returns the last request that was sent at once.
  private PointRequest makeBusy() {
    for (int i = 0; i < ForwardLinger.UNDER_WAY_WITHOUT_LINGER; i++) {
      add();
    }
    assertThat(sent).hasSize(ForwardLinger.UNDER_WAY_WITHOUT_LINGER);
    PointRequest last = sent.getLast().getFirst();
    sent.clear();
    return last;
  }

  @Test
  void requestsGatherUntilTheLastBatchIsAnswered() {
    PointRequest last = makeBusy();
    var gathered = List.of(add(), add(), add());
    assertThat(sent).isEmpty();
    now += 4 * MS;
    answer(last);
    assertThat(sent).containsExactly(gathered);

    PointRequest next = add();
    assertThat(delays.getLast()).isEqualTo(2 * MS);
    timers.getFirst().run();
    assertThat(sent).as("after the timer of an earlier batch").hasSize(1);
    timers.getLast().run();
    assertThat(sent.getLast()).containsExactly(next);
  }

  @Test
  void aLoneCallerDoesNotWaitBehindWritesThatAreBlocked() {
    makeBusy();
    passLongestLinger(ForwardLinger.LINGER_MAX.toNanos());
    for (int i = 1; i <= 10; i++) {
      PointRequest request = add();
      assertThat(sent).hasSize(i);
      now += MS;
      answer(request);
    }
  }

  @Test
  void nobodyWaitsForABatchThatIsAnswered() {
    makeBusy();
    passLongestLinger(1_000 * MS);
    PointRequest blocked = add();
    passLongestLinger(1_000 * MS);
    answer(add());
    answer(blocked);
    PointRequest next = add();
    assertThat(sent.getLast()).containsExactly(next);
  }

  @Test
  void nobodyWaitsOnceFewRequestsAreUnderWay() {
    PointRequest first = add();
    for (int i = 1; i < ForwardLinger.UNDER_WAY_WITHOUT_LINGER; i++) {
      add();
    }
    answer(first);
    PointRequest next = add();
    assertThat(sent.getLast()).containsExactly(next);
  }

  @Test
  void aLateAnswerDoesNotMakeOthersWaitLong() {
    PointRequest last = makeBusy();
    now += 5_000 * MS;
    answer(last);
    add();
    add();
    assertThat(delays).hasSize(2).containsOnly(ForwardLinger.LINGER_MAX.toNanos());
  }
}
