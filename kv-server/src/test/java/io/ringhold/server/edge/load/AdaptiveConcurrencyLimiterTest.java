package io.ringhold.server.edge.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AdaptiveConcurrencyLimiterTest {
  private static final Duration LONG = AdaptiveConcurrencyLimiter.WAIT_MAX.plusMillis(1);

  private final AdaptiveConcurrencyLimiter inflow = new AdaptiveConcurrencyLimiter();

  private long enter(int requests) {
    return IntStream.range(0, requests).filter(_ -> inflow.enter()).count();
  }

  private void measure(int times, Duration wait) {
    IntStream.range(0, times).forEach(_ -> inflow.measured(wait));
  }

  @Test
  void aNewNodeTakesFewAndOneMoreForEachThatEnds() {
    assertThat(enter(1_000)).isEqualTo(AdaptiveConcurrencyLimiter.LIMIT_MIN);
    inflow.leave();
    assertThat(enter(1_000)).isOne();
  }

  @Test
  void aNodeThatKeepsUpSoonRefusesNothing() {
    measure(50, Duration.ZERO);
    assertThat(enter(10_000)).isEqualTo(10_000);
  }

  @Test
  void oneLongWaitChangesNothingAndTwoCutTheLimitBelowWhatIsUnderWay() {
    measure(50, Duration.ZERO);
    enter(2_000);
    measure(1, LONG);
    assertThat(inflow.limit()).isGreaterThan(10_000);
    measure(1, LONG);
    assertThat(inflow.limit()).isEqualTo(1_500);
    assertThat(inflow.enter()).isFalse();
  }

  @Test
  void howeverLongTheWaitsSomeWorkGoesOn() {
    measure(100, LONG);
    assertThat(enter(1_000)).isEqualTo(AdaptiveConcurrencyLimiter.LIMIT_MIN).isGreaterThan(256);
  }

  @Test
  void theLimitFallsFurtherWhileClientsGiveUpAndRisesAgainAfterwards() {
    enter(100);
    measure(1, LONG);
    inflow.abandoned();
    measure(1, LONG);
    assertThat(inflow.limit()).isEqualTo(75);
    measure(10, LONG);
    assertThat(inflow.limit()).isEqualTo(75);
    for (int i = 0; i < 10; i++) {
      inflow.abandoned();
      measure(1, LONG);
    }
    assertThat(inflow.limit()).isEqualTo(AdaptiveConcurrencyLimiter.LIMIT_MIN_WHILE_ABANDONED);
    measure(30, Duration.ZERO);
    assertThat(inflow.limit()).isGreaterThan(AdaptiveConcurrencyLimiter.LIMIT_MIN);
  }

  @Test
  void clientsThatGiveUpOnANodeThatKeepsUpLowerNothing() {
    inflow.abandoned();
    measure(1, Duration.ZERO);
    measure(10, LONG);
    assertThat(inflow.limit()).isEqualTo(AdaptiveConcurrencyLimiter.LIMIT_MIN);
  }
}
