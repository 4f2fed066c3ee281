package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.CancelMoveRequest;
import io.ringhold.api.admin.v1.ChangeResponse;
import io.ringhold.api.admin.v1.LimitMovesRequest;
import io.ringhold.api.admin.v1.MoveShardRequest;
import io.ringhold.api.admin.v1.MovesRequest;
import io.ringhold.api.admin.v1.NodeRequest;
import io.ringhold.api.admin.v1.RebalanceRequest;
import io.ringhold.api.admin.v1.RebalanceResponse;
import io.ringhold.api.admin.v1.ReplaceNodeRequest;
import io.ringhold.api.admin.v1.SetReplicationRequest;
import io.ringhold.api.admin.v1.SplitShardRequest;
import io.ringhold.api.admin.v1.TransferLeaderRequest;
import io.ringhold.api.admin.v1.TransferLeaderResponse;
import io.ringhold.server.cluster.AdminCommands;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.LoadRebalancePlan;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.ShardLoads;
import io.ringhold.server.edge.calls.MetaLeaderRouter;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.membership.RaftIds;
import io.ringhold.server.membership.ShardLeaderLookup;
import io.ringhold.server.node.ServingNode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Handles the admin RPCs that change nodes and shards, such as drain, rebalance and split. All but
/// a leadership transfer run on the meta group's leader and update the cluster document.
public final class ClusterChangeCalls {
  private static final int GROUPS_AT_ONCE = 32;

  private ClusterChangeCalls() {}

  public static ChangeResponse drain(ServingNode node, NodeRequest request)
      throws InterruptedException {
    NodeStatusSurvey survey = NodeStatusSurvey.of(node);
    return change(
        node, request.getEpoch(), commands -> commands.drain(request.getNode(), survey.facts()));
  }

  public static ChangeResponse undrain(ServingNode node, NodeRequest request)
      throws InterruptedException {
    return change(node, request.getEpoch(), commands -> commands.undrain(request.getNode()));
  }

  static ChangeResponse beginMaintenance(ServingNode node, NodeRequest request)
      throws InterruptedException {
    return change(
        node, request.getEpoch(), commands -> commands.beginMaintenance(request.getNode()));
  }

  static ChangeResponse endMaintenance(ServingNode node, NodeRequest request)
      throws InterruptedException {
    return change(node, request.getEpoch(), commands -> commands.endMaintenance(request.getNode()));
  }

  /// Removes a node if it is drained: it reports no replicas, and is a voter in no Raft group.
  static ChangeResponse remove(ServingNode node, NodeRequest request) throws InterruptedException {
    ClusterState state = ClusterStateMapper.confirmed(node);
    Member member = state.node(request.getNode()).orElse(null);
    List<Integer> named =
        member != null && member.state() == Member.State.DRAINING
            ? groupsThatName(node, state, member)
            : List.of();
    @Nullable List<Integer> holds =
        member == null ? null : NodeStatusSurvey.of(node).heldBy(member.storeId());
    return change(
        node,
        request.getEpoch(),
        commands -> {
          ClusterDecision decision = commands.remove(request.getNode(), holds, named);
          if (member != null && decision instanceof ClusterDecision.Refused(_, var why)) {
            node.controller().removalWaits(member.name(), why);
          }
          return decision;
        });
  }

  /// Returns the shards in whose Raft group the member may be a voter, which includes every group
  /// with no leader or with changing voters. The groups are asked in parallel to meet the deadline.
  private static List<Integer> groupsThatName(ServingNode node, ClusterState state, Member member) {
    return IntStream.range(ClusterState.META, state.shards())
        .boxed()
        .gather(
            Gatherers.mapConcurrent(
                GROUPS_AT_ONCE,
                shard -> Map.entry(shard, ShardLeaderLookup.of(state, shard, node.peerCalls()))))
        .filter(group ->
            !(group.getValue() instanceof NextMoveStep.Group.Led led)
                || led.changing()
                || led.voters().contains(member.storeId()))
        .map(Map.Entry::getKey)
        .toList();
  }

  static ChangeResponse replace(ServingNode node, ReplaceNodeRequest request)
      throws InterruptedException {
    NodeStatusSurvey survey = NodeStatusSurvey.of(node);
    return change(
        node,
        request.getEpoch(),
        commands ->
            request.getForce()
                ? commands.replaceByForce(
                    request.getNode(), request.getReplacement(), survey.facts())
                : commands.replace(request.getNode(), request.getReplacement(), survey.facts()));
  }

  static RebalanceResponse rebalance(ServingNode node, RebalanceRequest request)
      throws InterruptedException {
    ClusterState before = ClusterStateMapper.confirmed(node);
    long epoch = request.getEpoch();
    if (epoch != before.epoch() || !ShardLoads.matter(before)) {
      return planned(node, before, epoch, request.getDryRun(), AdminCommands::rebalance).build();
    }
    // If the document changes during the survey, the epoch refuses what was decided on it.
    NodeStatusSurvey survey = new NodeStatusSurvey(before, NodeStatusSurvey.of(node).byStore());
    ShardLoads loads = LoadReports.of(survey, HealthReports.judged(survey).level());
    LoadRebalancePlan plan = LoadRebalancePlan.of(loads, System.currentTimeMillis());
    ClusterDecision decision = new ClusterDecision.Accepted(plan.next());
    return planned(node, before, epoch, request.getDryRun(), _ -> decision)
        .setLeaders(plan.leaders(before))
        .setNote(plan.note())
        .build();
  }

  static RebalanceResponse setReplication(ServingNode node, SetReplicationRequest request)
      throws InterruptedException {
    NodeStatusSurvey survey = NodeStatusSurvey.of(node);
    return planned(
            node,
            ClusterStateMapper.confirmed(node),
            request.getEpoch(),
            request.getDryRun(),
            commands ->
                commands.setReplication(
                    request.getReplication(), survey.facts(), survey.shardBytes()))
        .build();
  }

  static RebalanceResponse moveShard(ServingNode node, MoveShardRequest request)
      throws InterruptedException {
    return planned(
            node,
            ClusterStateMapper.confirmed(node),
            request.getEpoch(),
            false,
            commands ->
                commands.moveShard(request.getShard(), request.getFromNode(), request.getToNode()))
        .build();
  }

  static ChangeResponse split(ServingNode node, SplitShardRequest request)
      throws InterruptedException {
    return change(
        node,
        request.getEpoch(),
        commands ->
            request.getBorder() == 0
                ? commands.split(request.getShard())
                : commands.splitAt(request.getShard(), request.getBorder()));
  }

  private static RebalanceResponse.Builder planned(
      ServingNode node,
      ClusterState before,
      long epoch,
      boolean dryRun,
      Function<AdminCommands, ClusterDecision> command)
      throws InterruptedException {
    ClusterState after = dryRun ? tried(before, epoch, command) : changed(node, epoch, command);
    List<Long> known = before.moves().open().stream().map(Move::id).toList();
    RebalanceResponse.Builder response =
        RebalanceResponse.newBuilder()
            .setEpoch(dryRun ? before.epoch() : after.epoch())
            .setSplits(ClusterStateMapper.splits(after));
    after.moves().open().stream()
        .filter(move -> !known.contains(move.id()))
        .forEach(move ->
            response.addMoves(
                ClusterStateMapper.move(after, move, "").setId(dryRun ? 0 : move.id())));
    return response;
  }

  private static ClusterState tried(
      ClusterState state, long epoch, Function<AdminCommands, ClusterDecision> command) {
    if (epoch != state.epoch()) {
      throw Errors.verbRefused(
          "EPOCH_OLD",
          "decided on epoch %d, and the cluster is at epoch %d; look again and decide anew"
              .formatted(epoch, state.epoch()));
    }
    return switch (command.apply(AdminCommands.on(state, System.currentTimeMillis()))) {
      case ClusterDecision.Accepted(var next) -> next;
      case ClusterDecision.Refused(var reason, var message) ->
          throw Errors.verbRefused(reason, message);
    };
  }

  static ChangeResponse pause(ServingNode node, MovesRequest request) throws InterruptedException {
    return change(node, request.getEpoch(), AdminCommands::pause);
  }

  static ChangeResponse resume(ServingNode node, MovesRequest request) throws InterruptedException {
    return change(node, request.getEpoch(), AdminCommands::resume);
  }

  static ChangeResponse cancel(ServingNode node, CancelMoveRequest request)
      throws InterruptedException {
    return change(node, request.getEpoch(), commands -> commands.cancel(request.getId()));
  }

  static ChangeResponse limit(ServingNode node, LimitMovesRequest request)
      throws InterruptedException {
    @Nullable Long bytesPerSecond =
        request.hasBytesPerSecond() ? (Long) request.getBytesPerSecond() : null;
    return change(
        node, request.getEpoch(), commands -> commands.limit(request.getAtOnce(), bytesPerSecond));
  }

  /// Transfers a shard's leadership. Its preferred leader is unchanged, and takes it back later.
  static TransferLeaderResponse transferLeader(ServingNode node, TransferLeaderRequest request)
      throws InterruptedException {
    ClusterState state = node.view().state();
    int shard = request.getShard();
    if (shard < ClusterState.META || shard >= state.shards()) {
      throw Errors.verbRefused(
          "UNKNOWN_SHARD",
          "there is no shard %d; there are 0 to %d".formatted(shard, state.shards() - 1));
    }
    Member to =
        state
            .node(request.getToNode())
            .filter(member -> state.isPlaced(shard, member.storeId()))
            .orElseThrow(() ->
                Errors.verbRefused(
                    "NOT_A_REPLICA",
                    "node %s holds no replica of shard %s; %s do"
                        .formatted(
                            request.getToNode(), AdminCommands.name(shard), state.nodesOf(shard))));
    if (!(ShardLeaderLookup.of(state, shard, node.peerCalls())
        instanceof NextMoveStep.Group.Led led)) {
      throw Errors.verbRefused(
          "NO_LEADER", "shard %s has no leader at the moment".formatted(AdminCommands.name(shard)));
    }
    if (!led.leader().equals(to.storeId())) {
      if (!led.inReach().contains(to.storeId())) {
        throw Errors.verbRefused(
            "NOT_CAUGHT_UP",
            "the replica of shard %s on node %s does not answer or is far behind"
                .formatted(AdminCommands.name(shard), to.name()));
      }
      Member from = state.store(led.leader()).orElseThrow();
      String problem =
          node.peerCalls().passLeadership(from, shard, RaftIds.peerId(state, to.storeId()), false);
      if (problem != null) {
        throw Errors.verbRefused(
            "NOT_HANDED_OVER",
            "node %s has not taken shard %s over so far (%s). kv shards shows who leads; try again if need be"
                .formatted(to.name(), AdminCommands.name(shard), problem));
      }
    }
    return TransferLeaderResponse.newBuilder().setLeader(to.name()).build();
  }

  private static ChangeResponse change(
      ServingNode node, long epoch, Function<AdminCommands, ClusterDecision> command)
      throws InterruptedException {
    return ChangeResponse.newBuilder().setEpoch(changed(node, epoch, command).epoch()).build();
  }

  private static ClusterState changed(
      ServingNode node, long epoch, Function<AdminCommands, ClusterDecision> command)
      throws InterruptedException {
    return MetaLeaderRouter.changed(
        node, epoch, state -> command.apply(AdminCommands.on(state, System.currentTimeMillis())));
  }
}
