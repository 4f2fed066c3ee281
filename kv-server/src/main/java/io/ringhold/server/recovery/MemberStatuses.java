package io.ringhold.server.recovery;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.recovery.RecoveryStatus.Stage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Judges from the statuses of the members whether a confirmation must end, and whether it has
/// ended before any decision.
///
/// @param byStore the status of each disk that has answered, including this one
record MemberStatuses(ClusterState state, Map<String, RecoveryStatus> byStore) {
  Optional<String> whyEnded(String planId) {
    return byStore.values().stream()
        .flatMap(status -> Optional.ofNullable(status.endedPlans().get(planId)).stream())
        .findFirst();
  }

  Optional<String> reasonToEnd(Confirmation confirmation) {
    return whyEnded(confirmation.planId())
        .or(() ->
            byStore.keySet().stream()
                .filter(confirmation::givesUp)
                .findFirst()
                .map(storeId -> hasReturned(state.nameOf(storeId))));
  }

  static String hasReturned(String node) {
    return "node %s has answered with a disk that the plan gives up".formatted(node);
  }

  boolean anyIs(Stage stage) {
    return byStore.values().stream().anyMatch(status -> status.stage() == stage);
  }

  boolean isUndecided(String storeId) {
    return byStore.getOrDefault(storeId, RecoveryStatus.UNKNOWN).stage() == Stage.UNDECIDED;
  }

  boolean hasEnded(String storeId, String planId) {
    return byStore.getOrDefault(storeId, RecoveryStatus.UNKNOWN).endedPlans().containsKey(planId);
  }

  /// Returns the nodes that may have committed a plan with the vote of the disk that sent `ended`,
  /// less those that answered "undecided". That is final only in a response to a cancellation.
  List<String> inDoubt(RecoveryStatus ended) {
    return ended.possibleDeciders().stream()
        .filter(storeId -> !isUndecided(storeId))
        .map(state::nameOf)
        .toList();
  }

  /// Returns the nodes that may have committed a cancelled plan; throws if no node has ended it. A
  /// commit needs every survivor's vote, so the shortest list of any survivor is returned.
  List<String> inDoubt(String planId) {
    return byStore.values().stream()
        .filter(status -> status.endedPlans().containsKey(planId))
        .map(this::inDoubt)
        .min(Comparator.comparingInt(List::size))
        .orElseThrow(() ->
            anyIs(Stage.UNKNOWN)
                ? Errors.verbRefused(
                    "BUILD_TOO_OLD",
                    "a node runs a version that cannot cancel a recovery; nothing was changed. Upgrade it, which also ends its confirmation")
                : Errors.verbRefused(
                    "UNKNOWN_PLAN",
                    "no node that answers has a confirmation of that plan; nothing was changed. Check the id"
                        + adviceOnSilent()));
  }

  private String adviceOnSilent() {
    String silent =
        state
            .belonging()
            .filter(member -> !byStore.containsKey(member.storeId()))
            .map(Member::name)
            .collect(Collectors.joining(", "));
    return silent.isEmpty()
        ? ""
        : ". If a node that is down has it (%s), it ends when that node reaches a disk that the plan gives up, or %d minutes after it was given"
            .formatted(silent, Confirmation.LIFETIME.toMinutes());
  }
}
