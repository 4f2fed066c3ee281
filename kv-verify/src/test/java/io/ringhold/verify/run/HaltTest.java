package io.ringhold.verify.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HaltTest {
  @Test
  void itEndsEverySleepAndTellsEachListenerOnce() throws Exception {
    var halt = new Halt();
    var told = new AtomicInteger();
    halt.whenAsked(told::incrementAndGet);
    assertThat(halt.sleep(Duration.ZERO)).isTrue();
    assertThat(halt.ask(5)).isZero();
    assertThat(halt.ask(12)).isEqualTo(Duration.ofNanos(7));
    halt.whenAsked(told::incrementAndGet);
    assertThat(halt.sleep(Duration.ofDays(1))).isFalse();
    assertThat(told).hasValue(2);
  }
}
