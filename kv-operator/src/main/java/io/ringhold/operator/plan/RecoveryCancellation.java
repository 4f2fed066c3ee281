package io.ringhold.operator.plan;

import io.ringhold.operator.api.RecoveryStatus;
import io.ringhold.operator.api.RecoveryStatus.Cancellation;
import io.ringhold.operator.api.RecoveryStatus.RecoveryState;
import io.ringhold.operator.observe.ObservedState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Cancels the recovery plans whose requests have ended, but which a member may have stored.
///
/// A member that is down does not hear of a cancellation. So it is repeated in every round, beside
/// the [Planner]'s action, until a member that has stored the plan ends it, or the confirmation has
/// expired. Only then is the plan reported as refused.
public final class RecoveryCancellation {
  /// A member can store a plan up to 10 minutes after it was sent, and the confirmation is then
  /// valid for 15 minutes. The rest is a margin.
  private static final Duration CONFIRMATION_EXPIRY = Duration.ofMinutes(30);

  private RecoveryCancellation() {}

  /// Ends the request of a plan that a member may have stored.
  static RecoveryStatus begin(RecoveryStatus request, String why, Instant now) {
    var cancellation = new Cancellation();
    cancellation.planId = request.planId;
    cancellation.message = why;
    cancellation.expiryTime =
        now.plus(CONFIRMATION_EXPIRY).truncatedTo(ChronoUnit.SECONDS).toString();
    RecoveryStatus status = cancelling(request, cancellation, "");
    status.cancellations =
        Stream.concat(without(request, request.planId).stream(), Stream.of(cancellation)).toList();
    return status;
  }

  /// Whether an earlier request for the status's own plan has not been cancelled yet.
  static boolean isPending(RecoveryStatus status) {
    return status.cancellations.stream().anyMatch(one -> one.planId.equals(status.planId));
  }

  /// Returns the cancellations to send in this round.
  public static List<Action.CancelRecovery> due(
      ObservedState seen, @Nullable RecoveryStatus status) {
    if (status == null
        || seen.spec().paused
        || seen.cluster().isMarkedForDeletion()
        || replacesEarlierPlans(status)) {
      return List.of();
    }
    return status.cancellations.stream()
        .filter(one -> !(Recovery.isOpen(status) && one.planId.equals(status.planId)))
        .map(one -> new Action.CancelRecovery(one.planId))
        .toList();
  }

  /// Whether the current plan is about to take the place of earlier ones on the survivors. Ending
  /// one of these would change the id of the current plan, so that it would be refused.
  private static boolean replacesEarlierPlans(RecoveryStatus status) {
    return Recovery.isOpen(status) && status.unanswered == null;
  }

  /// Returns the status after the members have ended the plan for good.
  public static RecoveryStatus succeeded(RecoveryStatus before, Action.CancelRecovery action) {
    return finish(before, find(before, action), "The members have ended the confirmation");
  }

  /// Returns the status after a cancellation has failed.
  public static RecoveryStatus failed(
      RecoveryStatus before,
      Action.CancelRecovery action,
      String reason,
      String message,
      Instant now) {
    Cancellation cancellation = find(before, action);
    // Time alone is not enough. Members may have decided the plan while none answered, and those
    // of 0.2.0 keep a confirmation until they are upgraded.
    if (reason.equals("UNKNOWN_PLAN") && now.isAfter(Instant.parse(cancellation.expiryTime))) {
      return finish(before, cancellation, "Any confirmation has expired");
    }
    return before.planId.equals(action.planId())
        ? cancelling(
            before, cancellation, ". The last attempt gave %s: %s".formatted(reason, message))
        : before;
  }

  private static RecoveryStatus cancelling(
      RecoveryStatus before, Cancellation cancellation, String lastAttempt) {
    return Recovery.in(
        RecoveryState.Cancelling,
        before,
        "%s. A member may have stored the plan, and can still carry it out. The operator cancels it until the members have ended it, or it has expired at %s%s"
            .formatted(cancellation.message, cancellation.expiryTime, lastAttempt));
  }

  private static RecoveryStatus finish(RecoveryStatus before, Cancellation done, String how) {
    RecoveryStatus status;
    if (before.planId.equals(done.planId)) {
      status = Recovery.refused(before, done.message + ". " + how);
    } else {
      status = Recovery.in(before.state, before, before.message);
      status.unanswered = before.unanswered;
    }
    status.cancellations = without(before, done.planId);
    return status;
  }

  private static Cancellation find(RecoveryStatus status, Action.CancelRecovery action) {
    return status.cancellations.stream()
        .filter(one -> one.planId.equals(action.planId()))
        .findFirst()
        .orElseThrow();
  }

  private static List<Cancellation> without(RecoveryStatus status, String planId) {
    return status.cancellations.stream().filter(one -> !one.planId.equals(planId)).toList();
  }
}
