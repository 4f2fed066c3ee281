package io.ringhold.operator.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.operator.api.RecoverySpec;
import io.ringhold.operator.api.RecoveryStatus;
import io.ringhold.operator.api.RecoveryStatus.RecoveryState;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Passes the plan in `spec.recover` to the survivors once, and adopts the cluster that they found.
///
/// A plan that was not carried out matches again whenever the same members are down, if only for a
/// restart. So a request expires, a refusal ends it, and a new KvCluster ignores the plan that it
/// was created with. After a call whose result is unknown, the refusals in
/// [#REFUSALS_AFTER_A_CRASH] do not end the request. However a request ends, a plan that a member
/// may have stored goes to [RecoveryCancellation].
public final class Recovery {
  public static final String ADVICE =
      "If the disks of a majority are lost for good, run kv recover in a surviving pod, read its plan, and set spec.recover.planId";

  public static final String CONDITION = "Recovered";

  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(15);

  private static final Set<String> REFUSALS =
      Set.of(
          "MAJORITY_ANSWERS",
          "PLAN_CHANGED",
          "NO_COPY",
          "BUILD_TOO_OLD",
          "REPLAY_FAILED",
          "UNIMPLEMENTED");

  /// The refusals that do not end a request whose plan may be stored. If a survivor has stored the
  /// plan and crashed, the others count it as lost. They then compute another plan, or none.
  private static final Set<String> REFUSALS_AFTER_A_CRASH = Set.of("PLAN_CHANGED", "NO_COPY");

  private Recovery() {}

  static Optional<Plan> next(ObservedState seen) {
    if (adopts(seen)) {
      return Optional.of(
          Plan.await(Operation.Type.Recover, "", "Adopt", "takes the id of the recovered cluster"));
    }
    if (!(status(seen) instanceof RecoveryStatus now)) {
      return Optional.empty();
    }
    // The status gets the plan first, so that its cluster is adopted even if the field is removed.
    Action confirm =
        isInStatus(seen, now.planId)
            ? new Action.ConfirmRecovery(now.planId)
            : new Action.Nothing();
    return switch (now.state) {
      case Requested ->
          Optional.of(Plan.act(confirm, Operation.Type.Recover, "", "Confirm", now.message));
      case Confirmed ->
          Optional.of(
              Plan.act(
                  confirm,
                  Operation.Type.Recover,
                  "",
                  "AwaitSurvivors",
                  now.message + adviceOnOldCluster(seen)));
      case Cancelling, Refused, Recovered -> Optional.empty();
    };
  }

  /// Whether the stored status has an open request for this plan. Only such a plan is ever sent.
  private static boolean isInStatus(ObservedState seen, String planId) {
    return seen.status().recovery instanceof RecoveryStatus stored
        && stored.planId.equals(planId)
        && isOpen(stored);
  }

  /// Whether the operator still sends the plan to the members.
  static boolean isOpen(RecoveryStatus status) {
    return switch (status.state) {
      case Requested, Confirmed -> true;
      case Cancelling, Refused, Recovered -> false;
    };
  }

  /// Returns the requested plan if the status does not have it yet, and so it cannot be sent yet.
  public static Optional<String> newPlanId(ObservedState seen) {
    return Optional.ofNullable(requested(seen))
        .filter(now -> now.state == RecoveryState.Requested && !isInStatus(seen, now.planId))
        .map(now -> now.planId);
  }

  private static String adviceOnOldCluster(ObservedState seen) {
    return seen.kv() instanceof KvView.Known kv && kv.clusterId().equals(seen.status().clusterId)
        ? ". The old cluster answers. If its members have returned and the survivors are lost, remove spec.recover, because nothing is repaired until then"
        : "";
  }

  /// Whether this reconciliation is the first to see the cluster that a recovery has created. If
  /// the status has no cluster id, it relies on the id: only a recovery makes a version 3 UUID.
  static boolean isFirstSeen(ObservedState seen) {
    return adopts(seen)
        || (seen.status().clusterId == null
            && seen.kv() instanceof KvView.Known kv
            && kv.clusterId().matches(".{8}-.{4}-3.*"));
  }

  /// Whether the nodes report the id of the recovered cluster, and the status does not have it yet.
  public static boolean adopts(ObservedState seen) {
    return seen.kv() instanceof KvView.Known kv
        && !kv.clusterId().equals(seen.status().clusterId)
        && requested(seen) instanceof RecoveryStatus recovery
        && kv.clusterId().equals(clusterIdAfter(recovery.planId));
  }

  /// Returns `status.recovery` as the spec and the observed cluster imply it; null without a plan.
  public static @Nullable RecoveryStatus status(ObservedState seen) {
    RecoveryStatus recovery = requested(seen);
    if (recovery == null || !(seen.kv() instanceof KvView.Known kv)) {
      return recovery;
    }
    if (kv.clusterId().equals(clusterIdAfter(recovery.planId))) {
      // The new cluster knows none of the earlier plans, so nothing is left to cancel.
      return in(
          RecoveryState.Recovered,
          recovery.planId,
          "the cluster has a new id, so its backups need a new repository");
    }
    if (recovery.state != RecoveryState.Requested || kv.level() != KvView.Level.WHOLE) {
      return recovery;
    }
    return isInStatus(seen, recovery.planId) || RecoveryCancellation.isPending(recovery)
        ? RecoveryCancellation.begin(
            recovery, "every shard is whole, so the operator has stopped asking", seen.now())
        : refused(recovery, "every shard is whole, so nothing was changed");
  }

  private static @Nullable RecoveryStatus requested(ObservedState seen) {
    RecoveryStatus before = seen.status().recovery;
    if (!(seen.spec().recover instanceof RecoverySpec wanted)) {
      // Even an ended plan stays, because members that have decided it still found its cluster.
      return before == null ? null : end(seen, before, "spec.recover was removed");
    }
    if (before != null && before.planId.equals(wanted.planId) && !isSetAgain(seen, before)) {
      return before.state == RecoveryState.Requested && isExpired(seen)
          ? end(
              seen,
              before,
              "no surviving member has confirmed the plan within %d minutes, so the operator has stopped asking"
                  .formatted(REQUEST_TIMEOUT.toMinutes()))
          : before;
    }
    RecoveryStatus request =
        in(
            RecoveryState.Requested,
            wanted.planId,
            "asks a surviving member to carry out the plan " + wanted.planId);
    if (before != null) {
      request.cancellations = end(seen, before, "another plan has replaced it").cancellations;
    }
    if (seen.status().observedGeneration != null) {
      return request;
    }
    // The plan may have been sent for an earlier resource, or before the status was lost.
    String why = "the KvCluster was created with this plan, which may be outdated";
    return seen.kube().volumes().isEmpty()
        ? refused(request, why + ", so nothing was changed")
        : end(seen, request, why);
  }

  private static RecoveryStatus end(ObservedState seen, RecoveryStatus status, String why) {
    return isOpen(status) ? RecoveryCancellation.begin(status, why, seen.now()) : status;
  }

  /// Whether an ended plan was removed from the spec and set again, as shown by the missing
  /// Recovered condition.
  private static boolean isSetAgain(ObservedState seen, RecoveryStatus before) {
    return (before.state == RecoveryState.Refused || before.state == RecoveryState.Cancelling)
        && seen.status().conditions.stream().noneMatch(one -> one.getType().equals(CONDITION));
  }

  private static boolean isExpired(ObservedState seen) {
    return seen.status().conditions.stream()
        .filter(condition -> condition.getType().equals(CONDITION))
        .map(condition -> Instant.parse(condition.getLastTransitionTime()))
        .anyMatch(since -> since.plus(REQUEST_TIMEOUT).isBefore(seen.now()));
  }

  /// Returns `status.recovery` after a successful confirmation; null for other actions.
  public static @Nullable RecoveryStatus succeeded(ObservedState seen, Action action) {
    return action instanceof Action.ConfirmRecovery && status(seen) instanceof RecoveryStatus now
        ? in(
            RecoveryState.Confirmed,
            now,
            "each surviving member restarts once for the recovery. Their logs say what they wait for")
        : null;
  }

  /// Whether the action resends a plan that the survivors have accepted, only to poll its outcome.
  public static boolean isProgressCheck(ObservedState seen, Action action) {
    return action instanceof Action.ConfirmRecovery
        && status(seen) instanceof RecoveryStatus now
        && now.state == RecoveryState.Confirmed;
  }

  /// Returns `status.recovery` after a failed action, or null if the failure does not change it.
  ///
  /// @param mayBeStored whether a member may have stored the plan in this or an earlier call
  public static @Nullable RecoveryStatus failed(
      ObservedState seen, Action action, String reason, String message, boolean mayBeStored) {
    if (!(action instanceof Action.ConfirmRecovery)
        || !(status(seen) instanceof RecoveryStatus now)) {
      return null;
    }
    String why = reason + " from " + message;
    if (reason.equals("PLAN_ENDED")) {
      // Only the answer to a cancellation says whether another member had decided the plan first.
      return end(seen, now, why);
    }
    if (now.state != RecoveryState.Requested) {
      // A member that is no survivor refuses a plan that the survivors may still carry out.
      return null;
    }
    if (!mayBeStored && now.unanswered == null && !RecoveryCancellation.isPending(now)) {
      return REFUSALS.contains(reason) ? refused(now, why) : null;
    }
    return REFUSALS.contains(reason) && !REFUSALS_AFTER_A_CRASH.contains(reason)
        ? end(seen, now, why)
        : unanswered(now);
  }

  private static RecoveryStatus unanswered(RecoveryStatus request) {
    RecoveryStatus status =
        in(
            RecoveryState.Requested,
            request,
            "a member may have stored the plan %s in an earlier attempt, so the operator keeps asking"
                .formatted(request.planId));
    status.unanswered = true;
    return status;
  }

  /// Ends the request of a plan that no member can begin to carry out.
  static RecoveryStatus refused(RecoveryStatus request, String why) {
    return in(
        RecoveryState.Refused,
        request,
        why
            + ". To try the same plan again, remove spec.recover, wait until this condition is gone, and set it again");
  }

  /// Returns the id that the cluster has after this recovery, derived as the servers derive it.
  private static String clusterIdAfter(String planId) {
    return UUID.nameUUIDFromBytes(planId.getBytes(UTF_8)).toString();
  }

  /// Returns the next status of the plan of `before`, with the same cancellations.
  static RecoveryStatus in(RecoveryState state, RecoveryStatus before, String message) {
    RecoveryStatus status = in(state, before.planId, message);
    status.cancellations = before.cancellations;
    return status;
  }

  private static RecoveryStatus in(RecoveryState state, String planId, String message) {
    var status = new RecoveryStatus();
    status.planId = planId;
    status.state = state;
    status.message = message;
    return status;
  }
}
