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
/// was created with. Removing the field cancels the plan. After a call whose result is unknown, the
/// refusals in [#REFUSALS_AFTER_A_CRASH] do not end the request.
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

  /// The error reasons after which another request to cancel would change nothing.
  private static final Set<String> NOTHING_TO_CANCEL =
      Set.of("UNKNOWN_PLAN", "BUILD_TOO_OLD", "UNIMPLEMENTED");

  private Recovery() {}

  static Optional<Plan> next(ObservedState seen) {
    if (adopts(seen)) {
      return Optional.of(
          Plan.await(Operation.Type.Recover, "", "Adopt", "takes the id of the recovered cluster"));
    }
    if (!(status(seen) instanceof RecoveryStatus now)) {
      return Optional.empty();
    }
    if (seen.spec().recover == null) {
      return cancel(seen, now);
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
      case Refused, Recovered -> Optional.empty();
    };
  }

  private static boolean isInStatus(ObservedState seen, String planId) {
    return seen.status().recovery instanceof RecoveryStatus stored && stored.planId.equals(planId);
  }

  /// Returns the requested plan if the status does not have it yet, and so it cannot be sent yet.
  public static Optional<String> newPlanId(ObservedState seen) {
    return Optional.ofNullable(requested(seen))
        .filter(now -> now.state == RecoveryState.Requested && !isInStatus(seen, now.planId))
        .map(now -> now.planId);
  }

  /// Plans to cancel an unfinished recovery, even one that is only Requested, as it may have begun.
  private static Optional<Plan> cancel(ObservedState seen, RecoveryStatus now) {
    Plan cancel =
        Plan.act(
            new Action.CancelRecovery(now.planId),
            Operation.Type.Recover,
            "",
            "Cancel",
            "spec.recover was removed, so the operator cancels the plan " + now.planId);
    return switch (now.state) {
      // Without their pods, the members could never answer.
      case Requested, Confirmed -> Optional.of(ObjectSync.restore(seen).orElse(cancel));
      case Refused, Recovered -> Optional.empty();
    };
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
      return in(
          RecoveryState.Recovered,
          recovery.planId,
          "the cluster has a new id, so its backups need a new repository");
    }
    if (recovery.state != RecoveryState.Requested || kv.level() != KvView.Level.WHOLE) {
      return recovery;
    }
    return isInStatus(seen, recovery.planId)
        ? refusedWithWarning(
            recovery.planId, "every shard is whole, so the operator has stopped asking")
        : refused(recovery.planId, "every shard is whole, so nothing was changed");
  }

  private static @Nullable RecoveryStatus requested(ObservedState seen) {
    RecoveryStatus before = seen.status().recovery;
    if (!(seen.spec().recover instanceof RecoverySpec wanted)) {
      // Even a refused plan stays, because an attempt that had begun may still found its cluster.
      return before;
    }
    if (before != null && before.planId.equals(wanted.planId) && !isSetAgain(seen, before)) {
      return before.state == RecoveryState.Requested && isExpired(seen)
          ? refusedWithWarning(
              before.planId,
              "no surviving member has confirmed the plan within %d minutes, so the operator has stopped asking"
                  .formatted(REQUEST_TIMEOUT.toMinutes()))
          : before;
    }
    return seen.status().observedGeneration == null
        ? refused(
            wanted.planId,
            "the KvCluster was created with this plan, which may be outdated, so nothing was changed")
        : in(
            RecoveryState.Requested,
            wanted.planId,
            "asks a surviving member to carry out the plan " + wanted.planId);
  }

  /// Whether a refused plan was removed from the spec and set again, as shown by the missing
  /// Recovered condition.
  private static boolean isSetAgain(ObservedState seen, RecoveryStatus before) {
    return before.state == RecoveryState.Refused
        && seen.status().conditions.stream().noneMatch(one -> one.getType().equals(CONDITION));
  }

  private static boolean isExpired(ObservedState seen) {
    return seen.status().conditions.stream()
        .filter(condition -> condition.getType().equals(CONDITION))
        .map(condition -> Instant.parse(condition.getLastTransitionTime()))
        .anyMatch(since -> since.plus(REQUEST_TIMEOUT).isBefore(seen.now()));
  }

  /// Returns `status.recovery` after a successful confirm or cancel action; null for other actions.
  public static @Nullable RecoveryStatus succeeded(Action action) {
    if (action instanceof Action.CancelRecovery(var planId)) {
      return in(
          RecoveryState.Refused,
          planId,
          "spec.recover was removed, and the members that answer have ended the confirmation");
    }
    return action instanceof Action.ConfirmRecovery(var planId) ? confirmed(planId) : null;
  }

  static RecoveryStatus confirmed(String planId) {
    return in(
        RecoveryState.Confirmed,
        planId,
        "each surviving member restarts once for the recovery. Their logs say what they wait for");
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
    String why = reason + " from " + message;
    if (action instanceof Action.CancelRecovery(var planId) && NOTHING_TO_CANCEL.contains(reason)) {
      return in(RecoveryState.Refused, planId, "spec.recover was removed; " + why);
    }
    if (!(action instanceof Action.ConfirmRecovery(var planId))) {
      return null;
    }
    if (reason.equals("PLAN_ENDED")) {
      return in(RecoveryState.Refused, planId, why);
    }
    if (!(status(seen) instanceof RecoveryStatus now) || now.state != RecoveryState.Requested) {
      // A member that is no survivor refuses a plan that the survivors may still carry out.
      return null;
    }
    if (!mayBeStored && now.unanswered == null) {
      return REFUSALS.contains(reason) ? refused(planId, why) : null;
    }
    return REFUSALS.contains(reason) && !REFUSALS_AFTER_A_CRASH.contains(reason)
        ? refusedWithWarning(planId, why)
        : unanswered(planId);
  }

  /// Ends a request whose plan a member may have stored, and says how to cancel that plan.
  private static RecoveryStatus refusedWithWarning(String planId, String why) {
    return refused(
        planId,
        "%s. An earlier attempt may still recover the cluster. To cancel it while it is undecided, run kv recover --cancel %s in a surviving pod"
            .formatted(why, planId));
  }

  private static RecoveryStatus unanswered(String planId) {
    RecoveryStatus status =
        in(
            RecoveryState.Requested,
            planId,
            "a member may have stored the plan %s in an earlier attempt, so the operator keeps asking"
                .formatted(planId));
    status.unanswered = true;
    return status;
  }

  private static RecoveryStatus refused(String planId, String why) {
    return in(
        RecoveryState.Refused,
        planId,
        why
            + ". To try the same plan again, remove spec.recover, wait until this condition is gone, and set it again");
  }

  /// Returns the id that the cluster has after this recovery, derived as the servers derive it.
  private static String clusterIdAfter(String planId) {
    return UUID.nameUUIDFromBytes(planId.getBytes(UTF_8)).toString();
  }

  private static RecoveryStatus in(RecoveryState state, String planId, String message) {
    var status = new RecoveryStatus();
    status.planId = planId;
    status.state = state;
    status.message = message;
    return status;
  }
}
