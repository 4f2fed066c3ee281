package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SliceTableWriterTest {
  /// A recovery continues the versions at the time in microseconds.
  private static final long AFTER_RECOVERY = 1_800_000_000_000_000L;

  /// After a trillion more writes, a double could not hold this version exactly.
  private static final long NEARLY_INEXACT = (1L << 53) - 1_000_000_000_000L;

  @Test
  void repeatedRestoresStopAddingVersionsWhileJsonStillKeepsTheirDigits() {
    assertThat(SliceTableWriter.versionsFit(AFTER_RECOVERY, AFTER_RECOVERY)).isTrue();
    assertThat(SliceTableWriter.versionsFit(AFTER_RECOVERY, NEARLY_INEXACT - AFTER_RECOVERY))
        .isFalse();
  }
}
