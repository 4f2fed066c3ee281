package io.ringhold.backup;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PaceTest {
  @Test
  void aSlowerReadMakesALongerPauseUpToHalfAMinute() {
    var pace = new Pace.Adaptive();
    assertThat(pace.period(1, ofMillis(100))).isEqualTo(ofMillis(1_500));
    assertThat(pace.period(1, ofSeconds(1))).isEqualTo(ofSeconds(15));
    assertThat(pace.period(1, ofSeconds(60))).isEqualTo(ofSeconds(90));
  }

  @Test
  void aFixedRateDependsOnlyOnTheBytes() {
    assertThat(new Pace.Fixed(2_000).period(500, ofSeconds(9))).isEqualTo(ofMillis(250));
    assertThat(new Pace.Fixed(0).period(500, ofSeconds(9))).isZero();
  }
}
