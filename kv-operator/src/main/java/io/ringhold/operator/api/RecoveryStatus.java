package io.ringhold.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// What has become of the last `spec.recover`.
public final class RecoveryStatus {
  /// Id of the plan.
  public String planId = "";

  /// How far the recovery has come.
  public RecoveryState state = RecoveryState.Requested;

  /// What it waits for, or why it was refused.
  public String message = "";

  /// True if a member may have stored the plan without the operator learning of it. The operator
  /// then keeps asking, even if other members compute a different plan or find no usable replica.
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public @Nullable Boolean unanswered;

  /// The steps of a recovery.
  public enum RecoveryState {
    /// The operator asks the surviving members, and none has accepted the plan yet.
    Requested,
    /// The surviving members carry out the plan.
    Confirmed,
    /// The plan was refused, was cancelled or has expired. The operator no longer sends it.
    Refused,
    /// The recovery is complete, and the cluster runs under a new cluster id.
    Recovered
  }
}
