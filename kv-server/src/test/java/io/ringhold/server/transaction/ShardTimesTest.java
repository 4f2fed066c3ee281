package io.ringhold.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardTimesTest {
  private static final long NOW = 100;
  private static final long AHEAD = 900;
  private final ShardTimes times = new ShardTimes(Map.of(0, NOW - 1, 1, AHEAD), AHEAD);

  @Test
  void aShardThatIsAheadDatesOnlyItsOwnTransactions() {
    assertThat(times.dateOf(() -> IntStream.of(0), NOW)).isEqualTo(NOW);
    assertThat(times.dateOf(() -> IntStream.of(0, 1), NOW)).isEqualTo(AHEAD);
  }

  @Test
  void whileNoShardIsAheadTheKeysDoNotMatter() {
    assertThat(times.dateOf(() -> fail("the keys were hashed"), AHEAD + 1)).isEqualTo(AHEAD + 1);
  }

  @Test
  void anUnknownShardCountsAsTheLatest() {
    assertThat(times.dateOf(() -> IntStream.of(2), NOW)).isEqualTo(AHEAD);
  }
}
