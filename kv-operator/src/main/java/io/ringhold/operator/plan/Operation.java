package io.ringhold.operator.plan;

/// The operator's current operation on a cluster, such as a rollout, as shown in status and events.
///
/// @param target the member that it is about, or empty
/// @param message what is done or waited for, in words for people
public record Operation(Type type, String target, String step, String message) {
  public enum Type {
    None,
    Paused,
    Hibernated,
    Create,
    Recover,
    Repair,
    Replace,
    Maintenance,
    ScaleIn,
    Rollout,
    GrowStorage,
    ScaleOut,
    Rebalance,
    /// The cluster's state is unknown, so the operator changes nothing.
    Unknown,
    /// The operator refuses to continue. The message says why, and usually a person has to act.
    Blocked
  }

  static final Operation NONE = new Operation(Type.None, "", "", "");
}
