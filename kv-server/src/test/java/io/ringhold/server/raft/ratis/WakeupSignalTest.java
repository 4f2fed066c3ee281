package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;

class WakeupSignalTest {
  @Test
  void signalsBeforeAWaitEndThatOne() throws InterruptedException {
    var bell = new WakeupSignal();
    bell.signal();
    bell.signal();
    assertThat(bell.await(1, TimeUnit.NANOSECONDS)).isTrue();
    assertThat(bell.await(1, TimeUnit.NANOSECONDS)).isFalse();
  }

  @Test
  void ratisIsCaughtForgettingThem() throws InterruptedException {
    var signal = new AwaitForSignal("");
    signal.signal();
    assertThat(signal.await(1, TimeUnit.NANOSECONDS)).isFalse();
  }
}
