package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.time.Timing;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HandoverBackoffTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Duration SLOW = Duration.ofSeconds(2);

  private final HandoverBackoff backoff = new HandoverBackoff(Timing.PRODUCTION);

  private boolean pollAndAsk(long term, long index, Duration clientsWait, long nowNanos) {
    backoff.poll(term, index, nowNanos);
    return backoff.allows(term, clientsWait, nowNanos);
  }

  @Test
  void aTermThatBeganAfterThePollDoesNotInheritTheAgeOfTheLast() {
    backoff.poll(4, 7, 0);
    assertThat(backoff.allows(4, SLOW, 60 * SECOND)).isTrue();
    assertThat(backoff.allows(6, SLOW, 60 * SECOND)).isFalse();
  }

  @Test
  void aLeaderThatCommitsStaysForHalfAMinute() {
    for (int second = 0; second < 30; second++) {
      assertThat(pollAndAsk(4, second / 2, SLOW, second * SECOND)).isFalse();
    }
    assertThat(pollAndAsk(4, 15, SLOW, 30 * SECOND)).isTrue();
  }

  @Test
  void aNewLeaderThatCommitsNothingMayGoAfterThreeSeconds() {
    assertThat(pollAndAsk(4, 7, SLOW, 0)).isFalse();
    assertThat(pollAndAsk(4, 8, SLOW, SECOND)).isFalse();
    assertThat(pollAndAsk(4, 8, SLOW, 3 * SECOND)).isFalse();
    assertThat(pollAndAsk(4, 8, SLOW, 4 * SECOND)).isTrue();
  }

  @Test
  void aHungNodeMayGoAlthoughItEndsLeases() {
    assertThat(pollAndAsk(4, 7, Duration.ofSeconds(4), 0)).isFalse();
    assertThat(pollAndAsk(4, 8, Duration.ofSeconds(5), SECOND)).isTrue();
  }

  @Test
  void eachTermCountsAnew() {
    assertThat(pollAndAsk(4, 7, SLOW, 0)).isFalse();
    assertThat(pollAndAsk(4, 7, SLOW, 60 * SECOND)).isTrue();
    assertThat(pollAndAsk(6, 7, SLOW, 61 * SECOND)).isFalse();
  }
}
