package io.ringhold.operator.report;

import static java.util.stream.Collectors.joining;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.api.KvClusterStatus.Replacing;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.plan.Operation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Fills in a KvCluster's deprecated status fields, and the condition for `spec.replace`.
final class DeprecatedStatus {
  private static final String REPLACE_IGNORED = "ReplaceIgnored";

  private DeprecatedStatus() {}

  static void addTo(KvClusterStatus status, ObservedState seen, Operation operation) {
    status.phase = phase(operation);
    status.members.forEach(member -> member.machine = member.nodeName);
    if (status.operation != null) {
      status.operation.startedAt = status.operation.startTime;
      status.operation.stepAt = status.operation.stepTime;
    }
    List<String> named = seen.spec().replace;
    if (!named.isEmpty()) {
      status.replacing =
          named.stream().distinct().flatMap(name -> disk(name, status, seen).stream()).toList();
      Condition answer = replaceIgnored(named, status, seen);
      status.conditions = Stream.concat(status.conditions.stream(), Stream.of(answer)).toList();
    }
  }

  private static String phase(Operation operation) {
    return switch (operation.type()) {
      case None -> "Running";
      case Create -> "Creating";
      case Paused, Maintenance, Hibernated, Unknown, Blocked -> operation.type().name();
      case Recover, Repair, Replace, ScaleIn, Rollout, GrowStorage, ScaleOut, Rebalance ->
          "Changing";
    };
  }

  /// Returns the disk that a member had when `spec.replace` first named it, never its replacement.
  private static Optional<Replacing> disk(String name, KvClusterStatus status, ObservedState seen) {
    var remembered = seen.status().replacing.stream().filter(disk -> disk.name.equals(name));
    var present =
        status.members.stream()
            .filter(member -> member.name.equals(name) && !member.state.equals("Waiting"))
            .map(member -> {
              var disk = new Replacing();
              disk.name = name;
              disk.storeId = String.valueOf(member.storeId);
              return disk;
            });
    return Stream.concat(remembered, present).findFirst();
  }

  private static Condition replaceIgnored(
      List<String> named, KvClusterStatus status, ObservedState seen) {
    var conditions = new Conditions(seen);
    List<String> asked = seen.spec().replaceDisks;
    List<String> missing =
        status.replacing.stream()
            .map(disk -> disk.storeId)
            .filter(id -> status.members.stream().anyMatch(member -> id.equals(member.storeId)))
            .filter(id -> !asked.contains(id))
            .toList();
    if (!missing.isEmpty()) {
      String ids =
          Stream.concat(asked.stream(), missing.stream()).collect(joining("\", \"", "[\"", "\"]"));
      String message = "spec.replace replaces no disk; to do that, set spec.replaceDisks: " + ids;
      return conditions.condition(REPLACE_IGNORED, "True", "UseReplaceDisks", message);
    }
    if (status.replacing.size() < named.stream().distinct().count()) {
      String message =
          "spec.replace replaces no disk, and not all of %s are known members; put ids from status.members[].storeId into spec.replaceDisks"
              .formatted(named);
      return conditions.condition(REPLACE_IGNORED, "True", "UnknownMember", message);
    }
    String message = "its disks are replaced or in spec.replaceDisks; you can remove spec.replace";
    return conditions.condition(REPLACE_IGNORED, "False", "NothingLeft", message);
  }
}
