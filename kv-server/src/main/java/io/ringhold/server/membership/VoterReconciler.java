package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.NextMoveStep.Group;
import io.ringhold.server.cluster.VoterChanges;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Asks shard leaders to change their voters, for a move or because the voters differ from the
/// placement. At most one request is in flight for each shard and leader.
final class VoterReconciler {
  private static final Logger LOG = System.getLogger(ClusterController.class.getName());

  private record Order(int shard, String leader) {}

  /// The requests to change voters that this node has sent and that are still unanswered.
  private final Set<Order> orders = ConcurrentHashMap.newKeySet();

  private final ControlPlaneClient peerCalls;
  private final ReplicaStatusProber prober;

  VoterReconciler(ControlPlaneClient peerCalls, ReplicaStatusProber prober) {
    this.peerCalls = peerCalls;
    this.prober = prober;
  }

  /// Starts to correct each group whose Raft voters differ from the cluster document. Returns the
  /// state of each group before that correction, the meta group first.
  List<Group> repair(ClusterState state, GroupSurvey survey) {
    List<Group> groups = new ArrayList<>();
    for (int shard = ClusterState.META; shard < state.shards(); shard++) {
      int at = shard;
      groups.add(
          orders.stream().anyMatch(order -> order.shard() == at)
              ? new Group.Unknown("its voters are being changed")
              : survey.withoutRepair(state, at).orElseGet(() -> repairShard(state, at)));
    }
    return groups;
  }

  private Group repairShard(ClusterState state, int at) {
    Group group = ShardLeaderLookup.of(state, at, peerCalls);
    if (group instanceof Group.Unknown) {
      // The leader may be a replica that the placement does not list.
      List<String> others =
          state.belonging().map(Member::storeId).filter(id -> !state.isPlaced(at, id)).toList();
      group = ShardLeaderLookup.among(others, state, at, peerCalls);
    }
    switch (VoterChanges.repair(state, at, group, store -> prober.replica(state, store, at))) {
      case NextMoveStep.Wait _, NextMoveStep.Write _ -> {}
      case NextMoveStep.PassLeadership pass -> passLeadership(state, pass);
      case NextMoveStep.Swap swap -> {
        LOG.log(
            Level.WARNING,
            "shard={0} its voters are not those of the placement; changing them to {1}",
            at,
            swap.after().stream().map(state::nameOf).collect(Collectors.joining(", ")));
        swapAsync(state, swap, problem -> LOG.log(Level.WARNING, "not mended: {0}", problem));
      }
    }
    return group;
  }

  boolean isChanging(int shard, String leader) {
    return orders.contains(new Order(shard, leader));
  }

  void passLeadership(ClusterState state, NextMoveStep.PassLeadership pass) {
    state
        .member(pass.leader())
        .map(at ->
            peerCalls.passLeadership(at, pass.shard(), RaftIds.peerId(state, pass.to()), true))
        .ifPresent(problem ->
            LOG.log(Level.INFO, "shard={0} not handed over: {1}", pass.shard(), problem));
  }

  /// Sends a change of voters on another thread, as it blocks until the new replica has caught up.
  void swapAsync(ClusterState state, NextMoveStep.Swap swap, Consumer<String> onProblem) {
    Member leader = state.member(swap.leader()).orElse(null);
    Order order = new Order(swap.shard(), swap.leader());
    if (leader == null || !orders.add(order)) {
      return;
    }
    Thread.ofVirtual()
        .name("swap-" + swap.shard())
        .start(() -> {
          try {
            String problem =
                peerCalls.changeVoters(
                    leader,
                    swap.shard(),
                    swap.fence(),
                    swap.before().stream().map(id -> RaftIds.peerId(state, id)).toList(),
                    swap.after().stream().map(id -> RaftIds.peer(state, id)).toList());
            if (problem != null) {
              onProblem.accept(problem);
            }
          } finally {
            orders.remove(order);
          }
        });
  }
}
