package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SliceTableWriterTest {
  /// A recovery continues the versions at the time in microseconds.
  private static final long AFTER_RECOVERY = 1_800_000_000_000_000L;

  @Test
  void repeatedRestoresStopAddingVersionsBeforeTheyOverflow() {
    assertThat(SliceTableWriter.versionsFit(AFTER_RECOVERY, AFTER_RECOVERY)).isTrue();
    assertThat(SliceTableWriter.versionsFit(3 * AFTER_RECOVERY, 3 * AFTER_RECOVERY)).isFalse();
  }
}
