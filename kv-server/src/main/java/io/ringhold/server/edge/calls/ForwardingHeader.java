package io.ringhold.server.edge.calls;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quarkus.grpc.GlobalInterceptor;
import io.ringhold.server.routing.PeerClients;
import jakarta.enterprise.context.ApplicationScoped;

/// Interceptor that records in the gRPC context whether a call has the no-forward header.
@GlobalInterceptor
@ApplicationScoped
public class ForwardingHeader implements ServerInterceptor {
  private static final Context.Key<Boolean> MUST_END_HERE = Context.key("ringhold-no-forward");

  /// Whether the current call must not be forwarded: another node has forwarded it already, or its
  /// client prefers the error "not the leader".
  static boolean mustEndHere() {
    return Boolean.TRUE.equals(MUST_END_HERE.get());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Context context =
        Context.current().withValue(MUST_END_HERE, headers.containsKey(PeerClients.NO_FORWARD));
    return Contexts.interceptCall(context, call, headers, next);
  }
}
