package io.ringhold.server.recovery;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// An administrator's consent to a plan, as one survivor has stored it.
///
/// @param storedAt the time by this node's clock; the epoch if an older version has stored none
/// @param survivors the store ids of the plan's survivors, beginning with the one that decides;
///   empty if an older version has not named them
/// @param isReported whether another node may have this disk's final report, without which it
///   cannot decide
/// @param replaced the earlier plans that another node may have decided with this disk's report
record Confirmation(
    String planId,
    Instant storedAt,
    List<String> survivors,
    boolean isReported,
    Replaced replaced) {
  /// Earlier plans, and the nodes that may have decided them. This disk waits for those nodes
  /// unless the new plan is decided.
  ///
  /// @param deciders store ids
  record Replaced(List<String> planIds, List<String> deciders) {
    static final Replaced NONE = new Replaced(List.of(), List.of());
  }

  /// How long an administrator's consent to a recovery plan is valid. It is short, because a
  /// cut-off survivor cannot see that the lost nodes serve again. It allows for Kubernetes' longest
  /// delay of a restart, and for the longest log replay that a node waits for.
  static final Duration LIFETIME = Duration.ofMinutes(15);

  Instant expiresAt() {
    return storedAt.plus(LIFETIME);
  }

  /// Whether the administrator's consent is 15 minutes old, or the clock was set back that far.
  boolean isExpiredAt(Instant now) {
    return Duration.between(storedAt, now).abs().compareTo(LIFETIME) >= 0;
  }

  boolean givesUp(String storeId) {
    return !survivors.isEmpty() && !survivors.contains(storeId);
  }

  /// Returns the store ids of other disks that may have committed this or an earlier plan with this
  /// disk's vote. Only a plan's first survivor commits; with no list, any member before `self` may.
  ///
  /// @param members the store ids of all members, in their order
  List<String> possibleDeciders(String self, List<String> members) {
    List<String> candidates = survivors.isEmpty() ? members : survivors.subList(0, 1);
    Stream<String> ofThisPlan =
        isReported ? candidates.stream().takeWhile(other -> !other.equals(self)) : Stream.empty();
    return Stream.concat(replaced.deciders().stream(), ofThisPlan).distinct().toList();
  }

  /// Returns what a newer consent must remember of this one: the plans that other nodes may still
  /// commit with this disk's vote, and those nodes.
  Replaced asReplaced(String self, List<String> members) {
    List<String> deciders = possibleDeciders(self, members);
    return deciders.isEmpty()
        ? Replaced.NONE
        : new Replaced(
            Stream.concat(replaced.planIds().stream(), Stream.of(planId)).distinct().toList(),
            deciders);
  }

  Confirmation reported() {
    return new Confirmation(planId, storedAt, survivors, true, replaced);
  }

  Confirmation withSurvivors(List<String> storeIds) {
    return new Confirmation(planId, storedAt, storeIds, isReported, replaced);
  }
}
