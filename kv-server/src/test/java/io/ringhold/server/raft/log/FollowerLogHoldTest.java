package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The log begins at entry 1, and each of its segments has 100 entries and 1 MiB.
class FollowerLogHoldTest {
  private final FollowerLogHold hold = new FollowerLogHold();

  /// Everything is flushed.
  private long at(int second, int segments) {
    var sizes =
        new LogSizes(
            LongStream.rangeClosed(1, segments)
                .mapToObj(i -> new LogSizes.Segment(100 * i, 1 << 20))
                .toList());
    return hold.index(sizes, 1, 100L * segments, Duration.ofSeconds(second).toNanos());
  }

  @Test
  void theLogStaysFromWhatWasFlushedMoreThanThreeSecondsAgo() {
    assertThat(LongStream.range(0, 7).map(second -> at((int) second, (int) second + 1)))
        .containsExactly(1L, 1L, 1L, 1L, 100L, 200L, 300L);
  }

  @Test
  void underFastWritesOnlyThirtyTwoMebibytesStay() {
    assertThat(at(0, 1)).isEqualTo(1);
    assertThat(at(1, 50)).isEqualTo(1_801);
  }

  @Test
  void aLogThatWasLongAtTheOpeningStaysWholeUntilTheOthersCouldTellWhatTheyNeed() {
    assertThat(at(0, 100)).isEqualTo(1);
    assertThat(at(3, 100)).isEqualTo(1);
    assertThat(at(4, 100)).isEqualTo(10_000);
  }
}
