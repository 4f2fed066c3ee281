package io.ringhold.verify.report;

/// The overall result of a `kv verify` run: passed, violated or inconclusive.
public enum Verdict {
  /// Enough operations and faults took place, and no response contradicts another.
  OK,
  /// A check failed: a wrong response or stored value, a server crash, or a lack of progress.
  VIOLATED,
  /// The run is inconclusive: it had too few operations or faults, or a checker gave up.
  VOID
}
