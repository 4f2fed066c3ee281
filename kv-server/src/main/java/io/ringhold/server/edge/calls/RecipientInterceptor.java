package io.ringhold.server.edge.calls;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quarkus.grpc.GlobalInterceptor;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.wire.GrpcErrors;
import jakarta.enterprise.context.ApplicationScoped;
import org.jspecify.annotations.Nullable;

/// Rejects a gRPC call whose cluster id or store id header is not this node's, because an address
/// may lead to another node, disk or cluster than the caller thinks. Clients send a cluster id, and
/// nodes a store id too. A caller that sends no cluster id gets it in the response.
@GlobalInterceptor
@ApplicationScoped
public class RecipientInterceptor implements ServerInterceptor {
  private final NodeHolder nodes;

  RecipientInterceptor(NodeHolder nodes) {
    this.nodes = nodes;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String storeId = headers.get(PeerClients.STORE_ID);
    String clusterId = headers.get(PeerClients.CLUSTER_ID);
    try {
      if (storeId != null) {
        requireDisk(storeId, clusterId);
      } else if (!asksWhyNotServing(call)) {
        nodes.requireCluster(clusterId);
      }
    } catch (Failure refusal) {
      GrpcErrors.close(call, refusal);
      return new ServerCall.Listener<>() {};
    }
    String own = clusterId == null || clusterId.isEmpty() ? nodes.clusterId().orElse(null) : null;
    return next.startCall(
        own == null ? call : new CallWithHeader<>(call, PeerClients.CLUSTER_ID, own), headers);
  }

  private void requireDisk(String storeId, @Nullable String clusterId) {
    if (!nodes.is(storeId, clusterId)) {
      ServingNode node = nodes.serving();
      String why =
          "the call is for disk %s, and here is node %s of cluster %s with disk %s; nothing was done"
              .formatted(
                  storeId, node.name(), node.view().state().cluster(), node.self().storeId());
      throw Errors.refused(Refusal.of(Refusal.Reason.NOT_READY, why));
    }
  }

  /// Whether this is `Admin/Status` on a node that is not serving; no cluster id is checked then.
  private boolean asksWhyNotServing(ServerCall<?, ?> call) {
    String method = call.getMethodDescriptor().getFullMethodName();
    return nodes.servingOrNull() == null
        && method.equals(AdminGrpc.getStatusMethod().getFullMethodName());
  }
}
