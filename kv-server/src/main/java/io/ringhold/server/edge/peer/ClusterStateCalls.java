package io.ringhold.server.edge.peer;

import io.ringhold.api.peer.v1.IntroduceRequest;
import io.ringhold.api.peer.v1.IntroduceResponse;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.ReadStateRequest;
import io.ringhold.api.peer.v1.ReadStateResponse;
import io.ringhold.api.peer.v1.ReportDamageRequest;
import io.ringhold.api.peer.v1.ReportDamageResponse;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NodeRegistration;
import io.ringhold.server.cluster.RebuildPlanner;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.calls.MetaLeaderRouter;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.node.ServingNode;
import java.util.Optional;
import java.util.function.Function;

/// Handles the peer RPCs that read the cluster document, or change it for a join or a repair.
final class ClusterStateCalls {
  private ClusterStateCalls() {}

  static IntroduceResponse introduce(ServingNode node, IntroduceRequest request)
      throws InterruptedException {
    requireSameCluster(node.view().state(), request);
    Member newcomer =
        new Member(
            request.getNode(),
            request.getStoreId(),
            request.getGrpcAddress(),
            request.getRaftAddress(),
            request.getZone(),
            request.getVersion(),
            request.getFeatureLevel(),
            Member.State.ACTIVE);
    return change(
        node,
        state -> NodeRegistration.introduce(state, newcomer),
        state -> IntroduceResponse.newBuilder().setState(ClusterStateCodec.encode(state)).build(),
        leader -> leader.introduce(request));
  }

  private static void requireSameCluster(ClusterState here, IntroduceRequest request) {
    if (!here.cluster().equals(request.getCluster())
        || (!request.getClusterId().isEmpty()
            && !here.clusterId().equals(request.getClusterId()))) {
      throw Errors.verbRefused(
          "WRONG_CLUSTER",
          "here is cluster %s (%s), and node %s belongs to %s (%s); correct ringhold.members or ringhold.cluster"
              .formatted(
                  here.cluster(),
                  here.clusterId(),
                  request.getNode(),
                  request.getCluster(),
                  request.getClusterId()));
    }
  }

  static ReportDamageResponse reportDamage(ServingNode node, ReportDamageRequest request)
      throws InterruptedException {
    return change(
        node,
        state ->
            RebuildPlanner.rebuild(
                state, request.getStoreId(), request.getShard(), System.currentTimeMillis()),
        _ -> ReportDamageResponse.getDefaultInstance(),
        leader -> leader.reportDamage(request));
  }

  static ReadStateResponse readState(ServingNode node, ReadStateRequest request) {
    ClusterState state = node.view().state();
    return state.epoch() > request.getKnownEpoch()
        ? ReadStateResponse.newBuilder().setState(ClusterStateCodec.encode(state)).build()
        : ReadStateResponse.getDefaultInstance();
  }

  /// If this node leads the meta group, commits `change` and returns `answer` of the new document.
  /// Otherwise returns the result of `passOn`, which sends the request to the leader.
  static <T> T change(
      ServingNode node,
      Function<ClusterState, ClusterDecision> change,
      Function<ClusterState, T> answer,
      Function<PeerGrpc.PeerBlockingStub, T> passOn)
      throws InterruptedException {
    return MetaLeaderRouter.call(
        node,
        () ->
            answer.apply(
                MetaLeaderRouter.done(
                    node.meta().change(Optional.empty(), change, CallRunner.deadline()))),
        (store, deadline) -> passOn.apply(node.peers().peerOfStore(store, deadline)));
  }
}
