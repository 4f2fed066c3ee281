package io.ringhold.server.edge.calls;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quarkus.grpc.GlobalInterceptor;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.regex.Pattern;

/// Compares a request's epoch (version of the cluster document) with this node's. If the node is
/// behind, it refreshes at once; if the sender is, the response carries the newer epoch.
///
/// An old epoch is no reason to refuse: what the request finds here decides, and a replica that has
/// moved is not here any more.
@GlobalInterceptor
@ApplicationScoped
public class EpochSyncInterceptor implements ServerInterceptor {
  /// The header that carries the version (epoch) of the cluster document that its sender has.
  public static final Metadata.Key<String> EPOCH =
      Metadata.Key.of("ringhold-epoch", Metadata.ASCII_STRING_MARSHALLER);

  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

  private final NodeHolder nodes;

  EpochSyncInterceptor(NodeHolder nodes) {
    this.nodes = nodes;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String senders = headers.get(EPOCH);
    ServingNode node = nodes.servingOrNull();
    if (senders == null || node == null || !NUMBER.matcher(senders).matches()) {
      return next.startCall(call, headers);
    }
    long theirs = Long.parseLong(senders);
    long own = node.view().state().epoch();
    if (theirs > own) {
      node.reconciler().reconcileNow();
    }
    return next.startCall(
        theirs < own ? new CallWithHeader<>(call, EPOCH, Long.toString(own)) : call, headers);
  }
}
