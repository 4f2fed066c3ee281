package io.ringhold.server.edge.peer;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.AskReplicasRequest;
import io.ringhold.api.peer.v1.AskReplicasResponse;
import io.ringhold.api.peer.v1.ReportReplicasRequest;
import io.ringhold.api.peer.v1.ReportReplicasResponse;
import io.ringhold.available.Gossip;
import io.ringhold.available.Reply;
import io.ringhold.server.available.Ask;
import io.ringhold.server.available.Transport;
import io.ringhold.server.cluster.AvailablePlans;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.PeerCalls;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.ReplicaMessages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// Both ends of the calls that the replicas of AVAILABLE keyspaces make.
public final class ReplicaCalls implements Transport {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final String self;
  private final ClusterView view;
  private final PeerClients peers;
  private final PeerCalls peerCalls;
  private final AtomicBoolean isCatchingUp = new AtomicBoolean();

  /// @param self store id
  public ReplicaCalls(String self, ClusterView view, PeerClients peers, PeerCalls peerCalls) {
    this.self = self;
    this.view = view;
    this.peers = peers;
    this.peerCalls = peerCalls;
  }

  @Override
  public CompletableFuture<List<Reply>> send(
      String storeId, List<Ask> asks, List<Gossip.Message> gossip) {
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

  static AskReplicasResponse answer(ServingNode node, AskReplicasRequest request)
      throws InterruptedException {
    if (request.getEpoch() > node.view().state().epoch()) {
      catchUp(node.view(), node.peerCalls(), request.getStoreId());
    }
    List<Reply> replies =
        node.available()
            .serve(
                request.getRequestsList().stream().map(ReplicaMessages::ask).toList(),
                request.getGossipList().stream()
                    .map(message -> ReplicaMessages.gossip(request.getStoreId(), message))
                    .toList(),
                Calls.deadline())
            .orElseThrow(() ->
                Errors.notReady(
                    "node %s is busy with its AVAILABLE replicas".formatted(node.name())));
    var response = AskReplicasResponse.newBuilder().setEpoch(node.view().state().epoch());
    replies.forEach(reply -> response.addReplies(ReplicaMessages.reply(reply)));
    return response.build();
  }

  /// Replicas answer only within one epoch, and the meta group may be down.
  private static void catchUp(ClusterView view, PeerCalls peerCalls, String storeId) {
    ClusterState known = view.state();
    known
        .store(storeId)
        .flatMap(member -> peerCalls.newerState(member, known.epoch()))
        .ifPresent(view::offer);
  }

  @Override
  public void report(long lostThrough, List<AvailablePlans.Settled> settled) {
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
    List<AvailablePlans.Settled> settled =
        request.getSettledList().stream()
            .map(one ->
                new AvailablePlans.Settled(one.getKeyspaceId(), one.getShard(), one.getEpoch()))
            .toList();
    return DocumentCalls.change(
        node,
        state ->
            AvailablePlans.reported(state, request.getStoreId(), request.getLostThrough(), settled),
        _ -> ReportReplicasResponse.getDefaultInstance(),
        leader -> leader.reportReplicas(request));
  }
}
