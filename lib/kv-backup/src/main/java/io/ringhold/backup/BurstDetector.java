package io.ringhold.backup;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Joins the slots of one series of changes into groups, so that a burst such as a mass delete is
/// one group. A group ends at a pause. A burst is also cut out of steady traffic around it.
final class BurstDetector {
  private static final long PAUSE_MS = 1_000;

  /// A bulk operation on a busy cluster can wait this long between two batches.
  private static final long PAUSE_OF_BULK_MS = 5_000;

  private static final long BULK_MIN = 100;

  /// Lighter traffic that lasts no longer than this is the edge of a burst, or a lull in it.
  private static final long EDGE_MS = 2_000;

  private final long heavyMin;
  private final Consumer<ChangeGroup> groups;

  /// The slots up to the last heavy one, and the lighter ones since.
  private @Nullable ChangeGroup burst;

  private @Nullable ChangeGroup light;
  private @Nullable ChangeGroup last;

  /// @param usual the median of the changes in the slots that have any
  BurstDetector(long usual, Consumer<ChangeGroup> groups) {
    heavyMin = Math.max(10, 10 * usual);
    this.groups = groups;
  }

  /// Takes the next slot that has changes.
  void add(ChangeGroup slot) {
    if (last != null && isPause(last, slot)) {
      finish();
    }
    boolean isHeavy = slot.changes() >= heavyMin || (last != null && isSweep(last, slot));
    last = slot;
    if (!isHeavy) {
      light = joined(light, slot);
      return;
    }
    if (light != null && !isEdge(light)) {
      finish();
    }
    burst = joined(burst, joined(light, slot));
    light = null;
  }

  /// Whether both slots look like parts of one pass over a range, whose speed may vary a lot.
  private static boolean isSweep(ChangeGroup last, ChangeGroup next) {
    return Math.min(last.changes(), next.changes()) >= BULK_MIN
        && next.firstKey().compareTo(last.lastKey()) > 0;
  }

  private static boolean isPause(ChangeGroup last, ChangeGroup next) {
    // The short last batch of a range delete is known by its keys, which go on in order.
    boolean isBulk =
        last.changes() >= BULK_MIN
            && (next.changes() >= BULK_MIN
                || (next.changes() > 1 && next.firstKey().compareTo(last.lastKey()) > 0));
    return next.fromMs() - last.untilMs() > (isBulk ? PAUSE_OF_BULK_MS : PAUSE_MS);
  }

  private static boolean isEdge(ChangeGroup light) {
    return light.untilMs() - light.fromMs() <= EDGE_MS;
  }

  /// Passes on the groups that are still open.
  void finish() {
    if (burst != null) {
      boolean hasEdge = light != null && isEdge(light);
      groups.accept(hasEdge ? joined(light, burst) : burst);
      light = hasEdge ? null : light;
    }
    if (light != null) {
      groups.accept(light);
    }
    burst = null;
    light = null;
  }

  private static ChangeGroup joined(@Nullable ChangeGroup one, ChangeGroup other) {
    return one == null ? other : one.followedBy(other);
  }
}
