package io.ringhold.verify.report;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.ringhold.client.ClusterState;
import io.ringhold.client.ClusterState.MemberState;
import io.ringhold.client.Move;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.PlacementRecorder.StateSample;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Finds changes of members or voters that no fault of the run requested. A node that is silent,
/// stopped or killed must stay a member and keep its votes until an administrator says otherwise.
final class MembershipChecker {
  /// The kinds of fault that legitimately move replicas.
  private static final Set<String> MOVING =
      Set.of("membership", "wipe", "setback", "disk", "split", "grow", "replicas");

  /// The prefix of a move's `reason` text when the move rebuilds a damaged replica on its own disk.
  private static final String REBUILDING = "rebuild ";

  private record Disk(String node, String storeId) {}

  private final List<FaultLog.Event> faults;
  private final List<Violation> violations = new ArrayList<>();

  private MembershipChecker(List<FaultLog.Event> faults) {
    this.faults = faults;
  }

  static List<Violation> in(List<StateSample> samples, List<FaultLog.Event> faults) {
    var changes = new MembershipChecker(faults);
    StateSample newest = null;
    for (StateSample sample : samples) {
      if (newest != null && sample.state().epoch() < newest.state().epoch()) {
        changes.add(
            "epoch %d was answered as the newest one after epoch %d"
                .formatted(sample.state().epoch(), newest.state().epoch()));
      } else {
        if (newest != null) {
          changes.compare(newest, sample);
        }
        newest = sample;
      }
    }
    return changes.violations;
  }

  private void add(String message) {
    violations.add(new Violation("members", "the cluster", message, List.of()));
  }

  private void compare(StateSample before, StateSample after) {
    List<FaultLog.Event> meanwhile =
        faults.stream()
            .filter(fault ->
                fault.beginNanos() < after.firstNanos()
                    // Nobody knows when one that failed has had its last effect.
                    && (fault.failed() || fault.endNanos() > before.lastNanos()))
            .toList();
    members(before.state(), after.state(), meanwhile);
    if (meanwhile.stream().noneMatch(fault -> MOVING.contains(fault.kind()))) {
      voters(before.state(), after.state());
    }
  }

  private void members(ClusterState before, ClusterState after, List<FaultLog.Event> meanwhile) {
    Map<Disk, MemberState> old = members(before);
    Map<Disk, MemberState> now = members(after);
    Set<Disk> all = new HashSet<>(old.keySet());
    all.addAll(now.keySet());
    for (Disk disk : all) {
      MemberState was = old.getOrDefault(disk, MemberState.REMOVED);
      MemberState is = now.getOrDefault(disk, MemberState.REMOVED);
      if (was != is && meanwhile.stream().noneMatch(f -> f.members().contains(disk.node))) {
        add(
            "disk %s of %s went from %s to %s, and nobody had asked for it"
                .formatted(disk.storeId, disk.node, was, is));
      }
    }
  }

  private static Map<Disk, MemberState> members(ClusterState state) {
    return state.members().stream()
        .collect(toMap(m -> new Disk(m.node(), m.storeId()), ClusterState.Member::state));
  }

  private void voters(ClusterState before, ClusterState after) {
    Map<Integer, Set<String>> now = voters(after);
    Set<Integer> rebuilt =
        after.moves().stream()
            .filter(move -> move.reason().startsWith(REBUILDING))
            .map(Move::shard)
            .collect(toSet());
    voters(before)
        .forEach((shard, nodes) -> {
          if (!nodes.equals(now.get(shard)) && !rebuilt.contains(shard)) {
            add(
                "%s went from %s to %s, and nobody had asked for it"
                    .formatted(
                        shard == ClusterState.META ? "the meta group" : "shard " + shard,
                        nodes,
                        now.get(shard)));
          }
        });
  }

  private static Map<Integer, Set<String>> voters(ClusterState state) {
    Map<Integer, Set<String>> voters = new HashMap<>();
    voters.put(ClusterState.META, new TreeSet<>(state.metaVoters()));
    state.shards().forEach(shard -> voters.put(shard.shard(), new TreeSet<>(shard.nodes())));
    return voters;
  }
}
