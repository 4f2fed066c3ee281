package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.time.Timing;
import org.junit.jupiter.api.Test;

class HandoverBackoffTest {
  private static final long SECOND = 1_000_000_000L;

  private final HandoverBackoff backoff = new HandoverBackoff(Timing.PRODUCTION);

  @Test
  void aLeaderThatCommitsStaysForHalfAMinute() {
    for (int second = 0; second < 30; second++) {
      assertThat(backoff.allows(4, second / 2, second * SECOND)).isFalse();
    }
    assertThat(backoff.allows(4, 15, 30 * SECOND)).isTrue();
  }

  @Test
  void aNewLeaderThatCommitsNothingMayGoAfterThreeSeconds() {
    assertThat(backoff.allows(4, 7, 0)).isFalse();
    assertThat(backoff.allows(4, 8, SECOND)).isFalse();
    assertThat(backoff.allows(4, 8, 3 * SECOND)).isFalse();
    assertThat(backoff.allows(4, 8, 4 * SECOND)).isTrue();
  }

  @Test
  void eachTermCountsAnew() {
    assertThat(backoff.allows(4, 7, 0)).isFalse();
    assertThat(backoff.allows(4, 7, 60 * SECOND)).isTrue();
    assertThat(backoff.allows(6, 7, 61 * SECOND)).isFalse();
  }
}
