package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SendProgressTest {
  private Duration now = Duration.ZERO;
  private final SendProgress progress = new SendProgress(() -> now.toNanos());

  @Test
  void theEstimateFollowsAReaderFromFileToFileAndEndsWhenItIsSilent() {
    SendProgress.Reader reader = progress.begin(10_000);
    assertThat(progress.remaining()).isNull();
    send(reader, 2, 100);
    reader.endFile(true);
    assertThat(progress.remaining()).isEqualTo(Duration.ofSeconds(98));

    // The reader has the files in between already.
    var _ = progress.begin(5_000);
    assertThat(progress.remaining()).isEqualTo(Duration.ofSeconds(50));

    now = now.plusSeconds(11);
    assertThat(progress.remaining()).isNull();
  }

  @Test
  void onlyTheRecentRateCounts() {
    SendProgress.Reader reader = progress.begin(21_100);
    send(reader, 20, 1_000);
    send(reader, 10, 10);
    assertThat(progress.remaining()).isEqualTo(Duration.ofSeconds(100));
  }

  @Test
  void theSlowestReaderCountsUntilItsFileIsCutShort() {
    SendProgress.Reader far = progress.begin(1_100);
    SendProgress.Reader near = progress.begin(300);
    send(far, 1, 100);
    near.sent(100);
    assertThat(progress.remaining()).isEqualTo(Duration.ofSeconds(10));
    far.endFile(false);
    assertThat(progress.remaining()).isEqualTo(Duration.ofSeconds(2));
  }

  private void send(SendProgress.Reader reader, int seconds, int bytesPerSecond) {
    for (int second = 0; second < seconds; second++) {
      now = now.plusSeconds(1);
      reader.sent(bytesPerSecond);
    }
  }
}
