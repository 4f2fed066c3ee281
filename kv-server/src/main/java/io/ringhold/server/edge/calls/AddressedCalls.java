package io.ringhold.server.edge.calls;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quarkus.grpc.GlobalInterceptor;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.wire.GrpcErrors;
import jakarta.enterprise.context.ApplicationScoped;

/// Refuses a call between nodes that is meant for somebody else: an address may have gone over to
/// another node, another disk or another cluster, and none of these may speak for the one that was
/// asked.
@GlobalInterceptor
@ApplicationScoped
public class AddressedCalls implements ServerInterceptor {
  private final NodeHolder nodes;

  AddressedCalls(NodeHolder nodes) {
    this.nodes = nodes;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String storeId = headers.get(PeerClients.STORE_ID);
    ServingNode node = nodes.servingOrNull();
    if (storeId == null || nodes.is(storeId, headers.get(PeerClients.CLUSTER_ID))) {
      return next.startCall(call, headers);
    }
    GrpcErrors.close(
        call, node == null ? Errors.notReady(nodes.waitingFor()) : wrongNode(storeId, node));
    return new ServerCall.Listener<>() {};
  }

  private static Failure wrongNode(String storeId, ServingNode node) {
    String why =
        "the call is for disk %s, and here is node %s of cluster %s with disk %s; nothing was done"
            .formatted(storeId, node.name(), node.view().state().cluster(), node.self().storeId());
    return Errors.refused(Refusal.of(Refusal.Reason.NOT_READY, why));
  }
}
