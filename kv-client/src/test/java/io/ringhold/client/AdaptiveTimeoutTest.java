package io.ringhold.client;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  private static final Duration PLENTY = ofSeconds(60);

  private long nanos;
  private final AdaptiveTimeout patience = new AdaptiveTimeout(ofSeconds(1), () -> nanos);

  @Test
  void anIdleClientForgetsATimeout() {
    patience.timedOut();
    nanos += ofSeconds(10).toNanos();
    assertThat(patience.next(PLENTY, false)).isEqualTo(ofSeconds(1));
  }

  @Test
  void newCallsWaitLongerFromATimeoutUntilAQuickAnswer() {
    assertThat(patience.next(PLENTY, false)).isEqualTo(ofSeconds(1));
    patience.timedOut();
    patience.answeredAfter(ofMillis(900).toNanos());
    assertThat(patience.next(PLENTY, false)).isEqualTo(ofSeconds(3));
    patience.answeredAfter(ofMillis(10).toNanos());
    assertThat(patience.next(PLENTY, false)).isEqualTo(ofSeconds(1));
  }

  @Test
  void aCallThatTimedOutWaitsLongerWhileOthersAreQuick() {
    assertThat(patience.next(PLENTY, true)).isEqualTo(ofSeconds(3));
  }

  @Test
  void aLongerAttemptLeavesTimeForAnother() {
    assertThat(patience.next(ofMillis(3500), true)).isEqualTo(ofMillis(2500));
    assertThat(patience.next(ofMillis(1500), true)).isEqualTo(ofSeconds(1));
    assertThat(patience.next(ofMillis(400), true)).isEqualTo(ofMillis(400));
  }
}
