package io.ringhold.server.recovery;

import java.util.List;
import java.util.Map;

/// How far one disk is in the recovery of its cluster. A node tells this without replaying its
/// logs.
///
/// @param endedPlans why the confirmation of each of these plans has ended on the disk
/// @param possibleDeciders the store ids of the other disks that may have made a decision with this
///   disk's final report
public record RecoveryStatus(
    Stage stage, Map<String, String> endedPlans, List<String> possibleDeciders) {
  public static final RecoveryStatus UNKNOWN =
      new RecoveryStatus(Stage.UNKNOWN, Map.of(), List.of());
  public static final RecoveryStatus DECIDED =
      new RecoveryStatus(Stage.DECIDED, Map.of(), List.of());

  public enum Stage {
    /// The node runs an older version, which cannot cancel a confirmed recovery plan.
    UNKNOWN,
    UNDECIDED,
    DECIDED
  }
}
