package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.transfer.CheckpointFetch.Wanted;
import io.ringhold.server.transfer.CheckpointStaging.PartialCopy;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceChoiceTest {
  private static final UUID GROUP = new UUID(1, 2);
  private static final Wanted LEADER = new Wanted("leader", 0, GROUP, 50);
  private static final Wanted SOURCE = new Wanted("source", 0, GROUP, 70);

  private long limit = 16L << 20;
  private Duration now = Duration.ZERO;
  private final SourceChoice choice = new SourceChoice(() -> limit, () -> now.toNanos());

  @ParameterizedTest
  @CsvSource({
    "16, 256, false, 64",
    "0, 256, false, 8",
    "16, 16384, false, 300",
    "16, 256, true, 2",
    "16, 30000, true, 20"
  })
  void itWaitsInProportionToWhatANewStartCosts(
      long limitMib, long arrivedMib, boolean isUrgent, long seconds) {
    limit = limitMib << 20;
    PartialCopy partial = partial(70, arrivedMib);
    assertThat(choice.choose(LEADER, partial, isUrgent)).isEqualTo(SOURCE);
    now = Duration.ofSeconds(seconds).minusMillis(1);
    assertThat(choice.choose(LEADER, partial, isUrgent)).isEqualTo(SOURCE);
    now = Duration.ofSeconds(seconds);
    assertThat(choice.choose(LEADER, partial, isUrgent)).isEqualTo(LEADER);
  }

  @Test
  void aFileThatArrivesBeginsTheWaitAnew() {
    var _ = choice.choose(LEADER, partial(70, 256), false);
    now = Duration.ofHours(1);
    assertThat(choice.choose(LEADER, partial(70, 300), false)).isEqualTo(SOURCE);
  }

  @Test
  void aCheckpointThatIsTooOldOrHasGivenNothingIsNotWaitedFor() {
    assertThat(choice.choose(LEADER, partial(49, 256), false)).isEqualTo(LEADER);
    assertThat(choice.choose(LEADER, partial(70, 0), false)).isEqualTo(LEADER);
  }

  private static PartialCopy partial(long index, long mebibytes) {
    return new PartialCopy("source", "id", index, mebibytes << 20);
  }
}
