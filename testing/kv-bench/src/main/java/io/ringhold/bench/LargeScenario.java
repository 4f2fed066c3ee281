package io.ringhold.bench;

import java.util.Locale;

/// The scenarios of the part `large` in which nodes stop or join, in their default order.
/// [LargeTrial] carries them out.
enum LargeScenario implements Scenario {
  ABSENCE,
  ROLL,
  REBUILD,
  REBUILD_LIMITED,
  GROW,
  GROW_LIMITED,
  ENTRIES;

  /// Whether the next scenario can use the same cluster, as it still has three nodes and the data.
  boolean leavesClusterReusable() {
    return switch (this) {
      case ABSENCE, ROLL, REBUILD, REBUILD_LIMITED -> true;
      case GROW, GROW_LIMITED, ENTRIES -> false;
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
