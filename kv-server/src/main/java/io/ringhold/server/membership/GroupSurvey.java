package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextMoveStep.Group;
import io.ringhold.server.cluster.NodeLoad;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The leader and voters of every Raft group and the load of every node, from one RPC to each node.
///
/// @param groups by shard; those without a confirmed leader are missing
/// @param loads by store id; nodes that gave no report are missing
/// @param hasOlderNodes whether a missing group may be led by a node that cannot give a report
record GroupSurvey(
    Map<Integer, Group.Led> groups, Map<String, NodeLoad> loads, boolean hasOlderNodes) {
  static GroupSurvey of(ClusterState state, ControlPlaneClient peerCalls)
      throws InterruptedException {
    Map<Member, LeaderReport> reports =
        ParallelCalls.ask(state.belonging().toList(), peerCalls::groups);
    Map<Integer, Group.Led> groups = new HashMap<>();
    Map<String, NodeLoad> loads = new HashMap<>();
    reports.forEach((member, report) -> {
      if (report instanceof LeaderReport.Answered(var reported, var load)) {
        loads.put(member.storeId(), load);
        reported.forEach((shard, group) -> {
          if (ShardLeaderLookup.reportedBy(member, group) instanceof Group.Led led) {
            groups.put(shard, led);
          }
        });
      }
    });
    return new GroupSurvey(groups, loads, reports.containsValue(new LeaderReport.Unsupported()));
  }

  /// Returns the surveyed state of a shard's Raft group, or empty if its voters may need a repair.
  /// The caller must then ask the leader again, because the survey may be seconds old.
  Optional<Group> withoutRepair(ClusterState state, int shard) {
    Group.Led led = groups.get(shard);
    if (led == null) {
      return hasOlderNodes
          ? Optional.empty()
          : Optional.of(new Group.Unknown("no leader has answered"));
    }
    return Set.copyOf(led.voters()).equals(Set.copyOf(state.storesOf(shard)))
        ? Optional.of(led)
        : Optional.empty();
  }
}
