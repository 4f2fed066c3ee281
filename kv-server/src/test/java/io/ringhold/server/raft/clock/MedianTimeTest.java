package io.ringhold.server.raft.clock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MedianTimeTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long DAY = 86_400_000;

  @Test
  void aClockThatIsNearlyRightIsLeftAlone() {
    assertThat(MedianTime.of(0, NOW)).isEqualTo(surely(NOW));
    assertThat(MedianTime.of(0, NOW + 900, NOW, NOW)).isEqualTo(surely(NOW + 900));
    assertThat(MedianTime.of(0, NOW - 900, NOW)).isEqualTo(surely(NOW - 900));
  }

  @Test
  void oneWrongClockOfThreeOrMoreDecidesNothing() {
    for (long wrong : new long[] {NOW - DAY, NOW - 4_900, NOW + 4_900, NOW + DAY}) {
      assertThat(MedianTime.of(NOW, wrong, NOW, NOW)).isEqualTo(surely(NOW));
      assertThat(MedianTime.of(NOW, NOW, wrong, NOW)).isEqualTo(surely(NOW));
      assertThat(MedianTime.of(NOW, wrong, NOW, NOW, NOW)).isEqualTo(surely(NOW));
    }
  }

  @Test
  void ofTwoThatDifferEitherMayBeRight() {
    var either = new MedianTime(NOW, NOW + DAY);
    assertThat(MedianTime.of(NOW, NOW + DAY, NOW)).isEqualTo(either);
    assertThat(MedianTime.of(NOW + 5_000, NOW, NOW + DAY)).isEqualTo(either);
    assertThat(MedianTime.of(NOW, NOW + DAY, NOW, NOW, NOW + DAY)).isEqualTo(either);
  }

  @Test
  void ofTwoTheOneThatIsFarBehindTheLogIsWrong() {
    assertThat(MedianTime.of(NOW - 60_000, NOW - DAY, NOW)).isEqualTo(surely(NOW));
    assertThat(MedianTime.of(NOW - 60_000, NOW, NOW - DAY)).isEqualTo(surely(NOW));
  }

  private static MedianTime surely(long ms) {
    return new MedianTime(ms, ms);
  }
}
