package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestBatcherTest {
  private static final long FOR_EVER = TimeUnit.DAYS.toNanos(1);

  private final RequestBatcher<String> batcher = new RequestBatcher<>(new BatchingBarrier());

  @Test
  void requestsGatherUntilOneOfTwoCallsIsAnswered() throws InterruptedException {
    long first = send("a", FOR_EVER);
    send("b", FOR_EVER);
    assertThat(batcher.add("c")).isTrue();
    Thread sender = Thread.ofPlatform().start(() -> batcher.awaitTurn(FOR_EVER));
    while (sender.getState() != Thread.State.TIMED_WAITING) {
      assertThat(sender.isAlive()).as("the third call waits").isTrue();
    }
    assertThat(batcher.add("d")).isFalse();

    batcher.answered(first);
    sender.join();

    assertThat(batcher.take().requests()).containsExactly("c", "d");
  }

  @Test
  void callsThatWereOvertakenHoldUpNoOthers() {
    send("locked", FOR_EVER);
    send("locked too", FOR_EVER);
    batcher.answered(send("sent at the time limit", 1));

    send("a", FOR_EVER);
    send("b", FOR_EVER);
  }

  @Test
  void anInterruptedSenderStillSendsForTheOthers() {
    send("a", FOR_EVER);
    send("b", FOR_EVER);
    Thread.currentThread().interrupt();

    send("c", FOR_EVER);

    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void theBarrierIsClosedFromTheFirstNodesAnswerToTheLast() {
    BatchingBarrier barrier = batcher.barrier();
    var otherNode = new RequestBatcher<String>(barrier);
    long own = send("a", FOR_EVER);
    long others = otherNode.take().number();
    assertThat(barrier.isOpen()).isTrue();

    batcher.answered(own);
    batcher.answered(own);
    assertThat(barrier.isOpen()).isFalse();
    otherNode.answered(others);
    assertThat(barrier.isOpen()).isTrue();
  }

  @Test
  void aSilentNodeClosesTheBarrierOnlyOnce() {
    var silentNode = new RequestBatcher<String>(batcher.barrier());
    silentNode.take();
    batcher.answered(send("a", FOR_EVER));
    batcher.barrier().await(1);

    silentNode.take();
    batcher.answered(send("b", FOR_EVER));
    assertThat(batcher.barrier().isOpen()).isTrue();
  }

  private long send(String request, long nanosMax) {
    assertThat(batcher.add(request)).isTrue();
    batcher.awaitTurn(nanosMax);
    var batch = batcher.take();
    assertThat(batch.requests()).containsExactly(request);
    return batch.number();
  }
}
