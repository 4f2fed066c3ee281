package io.ringhold.verify.report;

/// The overall result of a `kv verify` run: passed, violated or inconclusive.
public enum Verdict {
  /// Enough operations and faults took place, and no response contradicts another.
  OK,
  /// Something was answered, or is stored, that no correct store could have answered or stored.
  VIOLATED,
  /// The run is inconclusive: it had too few operations or faults, or a checker gave up.
  VOID
}
