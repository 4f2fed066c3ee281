package io.ringhold.server.edge.peer;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.AskReplicasRequest;
import io.ringhold.api.peer.v1.AskReplicasResponse;
import io.ringhold.api.peer.v1.ReportReplicasRequest;
import io.ringhold.api.peer.v1.ReportReplicasResponse;
import io.ringhold.available.Gossip;
import io.ringhold.available.Reply;
import io.ringhold.server.available.AvailableShardRequest;
import io.ringhold.server.available.AvailableTransport;
import io.ringhold.server.cluster.AvailablePlacement;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.ControlPlaneClient;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.ReplicaMessages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// Client and server side of the replication and gossip RPCs of AVAILABLE keyspaces.
public final class AvailableReplicaCalls implements AvailableTransport {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final String self;
  private final ClusterView view;
  private final PeerClients peers;
  private final ControlPlaneClient peerCalls;
  private final AtomicBoolean isCatchingUp = new AtomicBoolean();

  /// @param self the store id of this node
  public AvailableReplicaCalls(
      String self, ClusterView view, PeerClients peers, ControlPlaneClient peerCalls) {
    this.self = self;
    this.view = view;
    this.peers = peers;
    this.peerCalls = peerCalls;
  }

  @Override
  public CompletableFuture<List<Reply>> send(
      String storeId, List<AvailableShardRequest> asks, List<Gossip.Message> gossip) {
    var request = AskReplicasRequest.newBuilder().setStoreId(self).setEpoch(view.state().epoch());
    asks.forEach(ask -> request.addRequests(ReplicaMessages.request(ask)));
    gossip.forEach(message -> request.addGossip(ReplicaMessages.gossip(message)));
    return peers
        .askReplicas(storeId, request.build(), TIMEOUT)
        .thenApply(response -> {
          if (response.getEpoch() > view.state().epoch()
              && isCatchingUp.compareAndSet(false, true)) {
            Thread.startVirtualThread(() -> {
              try {
                catchUp(view, peerCalls, storeId);
              } finally {
                isCatchingUp.set(false);
              }
            });
          }
          return response.getRepliesList().stream().map(ReplicaMessages::reply).toList();
        });
  }

  /// Serves `Peer/AskReplicas` without blocking. First fetches the sender's cluster state if newer.
  static CompletableFuture<AskReplicasResponse> answer(
      ServingNode node, AskReplicasRequest request) {
    Deadline deadline = CallRunner.deadline();
    if (request.getEpoch() <= node.view().state().epoch()) {
      return serve(node, request, deadline);
    }
    Runnable catchUp = () -> catchUp(node.view(), node.peerCalls(), request.getStoreId());
    return CompletableFuture.runAsync(Context.current().wrap(catchUp), Thread::startVirtualThread)
        .thenCompose(_ -> serve(node, request, deadline));
  }

  private static CompletableFuture<AskReplicasResponse> serve(
      ServingNode node, AskReplicasRequest request, Deadline deadline) {
    return node.available()
        .serve(
            request.getRequestsList().stream().map(ReplicaMessages::ask).toList(),
            request.getGossipList().stream()
                .map(message -> ReplicaMessages.gossip(request.getStoreId(), message))
                .toList(),
            deadline)
        .thenApply(replies -> response(node, replies.orElseThrow(() -> busy(node))));
  }

  private static Failure busy(ServingNode node) {
    return Errors.notReady("node %s is busy with its AVAILABLE replicas".formatted(node.name()));
  }

  private static AskReplicasResponse response(ServingNode node, List<Reply> replies) {
    var response = AskReplicasResponse.newBuilder().setEpoch(node.view().state().epoch());
    replies.forEach(reply -> response.addReplies(ReplicaMessages.reply(reply)));
    return response.build();
  }

  /// Fetches a newer cluster state directly from a peer, because the meta group may be down.
  private static void catchUp(ClusterView view, ControlPlaneClient peerCalls, String storeId) {
    ClusterState known = view.state();
    known
        .store(storeId)
        .flatMap(member -> peerCalls.newerState(member, known.epoch()))
        .ifPresent(view::offer);
  }

  @Override
  public void report(long lostThrough, List<AvailablePlacement.Settled> settled) {
    var request = ReportReplicasRequest.newBuilder().setStoreId(self).setLostThrough(lostThrough);
    settled.forEach(one ->
        request.addSettled(ReplicaMessages.shard(one.keyspaceId(), one.shard(), one.epoch())));
    try {
      var _ =
          peers
              .peerOfStore(self, Deadline.in(TIMEOUT.multipliedBy(3)))
              .reportReplicas(request.build());
    } catch (StatusRuntimeException _) {
      // It is reported again in a second.
    }
  }

  static ReportReplicasResponse reported(ServingNode node, ReportReplicasRequest request)
      throws InterruptedException {
    List<AvailablePlacement.Settled> settled =
        request.getSettledList().stream()
            .map(one ->
                new AvailablePlacement.Settled(one.getKeyspaceId(), one.getShard(), one.getEpoch()))
            .toList();
    return ClusterStateCalls.change(
        node,
        state ->
            AvailablePlacement.reported(
                state, request.getStoreId(), request.getLostThrough(), settled),
        _ -> ReportReplicasResponse.getDefaultInstance(),
        leader -> leader.reportReplicas(request));
  }
}
