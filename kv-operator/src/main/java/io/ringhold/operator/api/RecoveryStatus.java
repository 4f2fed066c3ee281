package io.ringhold.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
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

  /// The plans that are no longer requested, but that a member may have stored. The operator
  /// cancels them until none can be carried out.
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public List<Cancellation> cancellations = List.of();

  /// A plan that the operator cancels.
  public static final class Cancellation {
    /// Id of the plan.
    public String planId = "";

    /// Why its request has ended.
    public String message = "";

    /// When the confirmation has expired even on a member that has not heard of the cancellation.
    public String expiryTime = "";
  }

  /// The steps of a recovery.
  public enum RecoveryState {
    /// The operator asks the surviving members, and none has accepted the plan yet.
    Requested,
    /// The surviving members carry out the plan.
    Confirmed,
    /// The request has ended, but a member may have stored the plan. The operator cancels it.
    Cancelling,
    /// The plan was refused, was cancelled or has expired. No member can begin to carry it out.
    Refused,
    /// The recovery is complete, and the cluster runs under a new cluster id.
    Recovered
  }
}
