package io.ringhold.bench;

import java.util.Locale;

/// The scenarios of the part `large` that measure how a node uses its disk, in their default order.
/// [DiskBench] carries them out.
enum DiskScenario implements Scenario {
  COLD_READS,
  WRITE_AMPLIFICATION,
  WRITE_AMPLIFICATION_SMALL,
  SLOW_DISK_PUTS,
  BEYOND_MEMORY;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
