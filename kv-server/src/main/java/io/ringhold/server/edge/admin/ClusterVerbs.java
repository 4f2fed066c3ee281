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
import io.ringhold.api.admin.v1.SplitShardRequest;
import io.ringhold.api.admin.v1.TransferLeaderRequest;
import io.ringhold.api.admin.v1.TransferLeaderResponse;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Decision;
import io.ringhold.server.cluster.Loads;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.NextStep;
import io.ringhold.server.cluster.Verbs;
import io.ringhold.server.cluster.Weighing;
import io.ringhold.server.edge.calls.MetaLeader;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.membership.Groups;
import io.ringhold.server.membership.ShardLeader;
import io.ringhold.server.node.ServingNode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The verbs that change the cluster, on the node that leads the meta group: gather the facts,
/// decide, write.
public final class ClusterVerbs {
  private static final int GROUPS_AT_ONCE = 32;

  private ClusterVerbs() {}

  public static ChangeResponse drain(ServingNode node, NodeRequest request)
      throws InterruptedException {
    Survey survey = Survey.of(node);
    return change(
        node, request.getEpoch(), verbs -> verbs.drain(request.getNode(), survey.facts()));
  }

  public static ChangeResponse undrain(ServingNode node, NodeRequest request)
      throws InterruptedException {
    return change(node, request.getEpoch(), verbs -> verbs.undrain(request.getNode()));
  }

  static ChangeResponse beginMaintenance(ServingNode node, NodeRequest request)
      throws InterruptedException {
    return change(node, request.getEpoch(), verbs -> verbs.beginMaintenance(request.getNode()));
  }

  static ChangeResponse endMaintenance(ServingNode node, NodeRequest request)
      throws InterruptedException {
    return change(node, request.getEpoch(), verbs -> verbs.endMaintenance(request.getNode()));
  }

  /// Drained is what is proven: the node says that it holds nothing, and no group names its disk.
  static ChangeResponse remove(ServingNode node, NodeRequest request) throws InterruptedException {
    ClusterState state = ClusterAnswers.confirmed(node);
    Member member = state.node(request.getNode()).orElse(null);
    List<Integer> named =
        member != null && member.state() == Member.State.DRAINING
            ? groupsThatName(node, state, member)
            : List.of();
    @Nullable List<Integer> holds =
        member == null ? null : Survey.of(node).heldBy(member.storeId());
    return change(
        node,
        request.getEpoch(),
        verbs -> {
          Decision decision = verbs.remove(request.getNode(), holds, named);
          if (member != null && decision instanceof Decision.Refused(_, var why)) {
            node.mover().removalWaits(member.name(), why);
          }
          return decision;
        });
  }

  /// Each answer takes a round of its group, so one after the other would outlast the caller.
  private static List<Integer> groupsThatName(ServingNode node, ClusterState state, Member member) {
    return IntStream.range(ClusterState.META, state.shards())
        .boxed()
        .gather(
            Gatherers.mapConcurrent(
                GROUPS_AT_ONCE,
                shard -> Map.entry(shard, ShardLeader.of(state, shard, node.peerCalls()))))
        .filter(group ->
            !(group.getValue() instanceof NextStep.Group.Led led)
                || led.changing()
                || led.voters().contains(member.storeId()))
        .map(Map.Entry::getKey)
        .toList();
  }

  static ChangeResponse replace(ServingNode node, ReplaceNodeRequest request)
      throws InterruptedException {
    Survey survey = Survey.of(node);
    return change(
        node,
        request.getEpoch(),
        verbs ->
            request.getForce()
                ? verbs.replaceByForce(request.getNode(), request.getReplacement(), survey.facts())
                : verbs.replace(request.getNode(), request.getReplacement(), survey.facts()));
  }

  static RebalanceResponse rebalance(ServingNode node, RebalanceRequest request)
      throws InterruptedException {
    ClusterState before = ClusterAnswers.confirmed(node);
    long epoch = request.getEpoch();
    if (epoch != before.epoch() || !Loads.matter(before)) {
      return planned(node, before, epoch, request.getDryRun(), Verbs::rebalance).build();
    }
    // If the document changes during the survey, the epoch refuses what was decided on it.
    Survey survey = new Survey(before, Survey.of(node).byStore());
    Loads loads = LoadReports.of(survey, HealthReports.judged(survey).level());
    Weighing weighing = Weighing.of(loads, System.currentTimeMillis());
    Decision decision = new Decision.Accepted(weighing.next());
    return planned(node, before, epoch, request.getDryRun(), _ -> decision)
        .setLeaders(weighing.leaders(before))
        .setNote(weighing.note())
        .build();
  }

  static RebalanceResponse moveShard(ServingNode node, MoveShardRequest request)
      throws InterruptedException {
    return planned(
            node,
            ClusterAnswers.confirmed(node),
            request.getEpoch(),
            false,
            verbs ->
                verbs.moveShard(request.getShard(), request.getFromNode(), request.getToNode()))
        .build();
  }

  static ChangeResponse split(ServingNode node, SplitShardRequest request)
      throws InterruptedException {
    return change(
        node,
        request.getEpoch(),
        verbs ->
            request.getBorder() == 0
                ? verbs.split(request.getShard())
                : verbs.splitAt(request.getShard(), request.getBorder()));
  }

  private static RebalanceResponse.Builder planned(
      ServingNode node,
      ClusterState before,
      long epoch,
      boolean dryRun,
      Function<Verbs, Decision> verb)
      throws InterruptedException {
    ClusterState after = dryRun ? tried(before, epoch, verb) : changed(node, epoch, verb);
    List<Long> known = before.moves().open().stream().map(Move::id).toList();
    RebalanceResponse.Builder response =
        RebalanceResponse.newBuilder()
            .setEpoch(dryRun ? before.epoch() : after.epoch())
            .setSplits(ClusterAnswers.splits(after));
    after.moves().open().stream()
        .filter(move -> !known.contains(move.id()))
        .forEach(move ->
            response.addMoves(ClusterAnswers.move(after, move, "").setId(dryRun ? 0 : move.id())));
    return response;
  }

  private static ClusterState tried(
      ClusterState state, long epoch, Function<Verbs, Decision> verb) {
    if (epoch != state.epoch()) {
      throw Errors.verbRefused(
          "EPOCH_OLD",
          "decided on epoch %d, and the cluster is at epoch %d; look again and decide anew"
              .formatted(epoch, state.epoch()));
    }
    return switch (verb.apply(Verbs.on(state, System.currentTimeMillis()))) {
      case Decision.Accepted(var next) -> next;
      case Decision.Refused(var reason, var message) -> throw Errors.verbRefused(reason, message);
    };
  }

  static ChangeResponse pause(ServingNode node, MovesRequest request) throws InterruptedException {
    return change(node, request.getEpoch(), Verbs::pause);
  }

  static ChangeResponse resume(ServingNode node, MovesRequest request) throws InterruptedException {
    return change(node, request.getEpoch(), Verbs::resume);
  }

  static ChangeResponse cancel(ServingNode node, CancelMoveRequest request)
      throws InterruptedException {
    return change(node, request.getEpoch(), verbs -> verbs.cancel(request.getId()));
  }

  static ChangeResponse limit(ServingNode node, LimitMovesRequest request)
      throws InterruptedException {
    @Nullable Long bytesPerSecond =
        request.hasBytesPerSecond() ? (Long) request.getBytesPerSecond() : null;
    return change(
        node, request.getEpoch(), verbs -> verbs.limit(request.getAtOnce(), bytesPerSecond));
  }

  /// Needs no change of the document; the preferred leader takes the shard back in time.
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
                        .formatted(request.getToNode(), Verbs.name(shard), state.nodesOf(shard))));
    if (!(ShardLeader.of(state, shard, node.peerCalls()) instanceof NextStep.Group.Led led)) {
      throw Errors.verbRefused(
          "NO_LEADER", "shard %s has no leader at the moment".formatted(Verbs.name(shard)));
    }
    if (!led.leader().equals(to.storeId())) {
      if (!led.inReach().contains(to.storeId())) {
        throw Errors.verbRefused(
            "NOT_CAUGHT_UP",
            "the replica of shard %s on node %s does not answer or is far behind"
                .formatted(Verbs.name(shard), to.name()));
      }
      Member from = state.store(led.leader()).orElseThrow();
      String problem =
          node.peerCalls().passLeadership(from, shard, Groups.peerId(state, to.storeId()), false);
      if (problem != null) {
        throw Errors.verbRefused(
            "NOT_HANDED_OVER",
            "node %s has not taken shard %s over so far (%s). kv shards shows who leads; try again if need be"
                .formatted(to.name(), Verbs.name(shard), problem));
      }
    }
    return TransferLeaderResponse.newBuilder().setLeader(to.name()).build();
  }

  private static ChangeResponse change(ServingNode node, long epoch, Function<Verbs, Decision> verb)
      throws InterruptedException {
    return ChangeResponse.newBuilder().setEpoch(changed(node, epoch, verb).epoch()).build();
  }

  /// @throws io.ringhold.server.failure.Failure when it was refused or could not be had
  private static ClusterState changed(ServingNode node, long epoch, Function<Verbs, Decision> verb)
      throws InterruptedException {
    return MetaLeader.changed(
        node, epoch, state -> verb.apply(Verbs.on(state, System.currentTimeMillis())));
  }
}
