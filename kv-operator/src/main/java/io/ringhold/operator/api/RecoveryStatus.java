package io.ringhold.operator.api;

/// What has become of the last `spec.recover`.
public final class RecoveryStatus {
  /// Id of the plan.
  public String planId = "";

  /// How far the recovery has come.
  public RecoveryState state = RecoveryState.Requested;

  /// What it waits for, or why it was refused.
  public String message = "";

  /// The steps of a recovery.
  public enum RecoveryState {
    /// No surviving member has answered yet.
    Requested,
    /// The surviving members carry out the plan.
    Confirmed,
    /// The operator does not try this plan again.
    Refused,
    /// The cluster has its new id.
    Recovered
  }
}
