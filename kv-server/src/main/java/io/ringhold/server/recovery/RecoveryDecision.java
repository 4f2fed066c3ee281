package io.ringhold.server.recovery;

import java.util.List;

/// The reports of all survivors after they have stopped. One survivor stores it first, and the
/// others copy it, so all compute the same plan.

public record RecoveryDecision(long decidedAtMs, List<DiskReport> reports) {
  RecoveryPlan plan() {
    return RecoveryPlanner.plan(reports, decidedAtMs);
  }
}
