package io.ringhold.server.routing;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ringhold.server.tracing.RequestSpan;
import io.ringhold.server.wire.ErrorReader;

/// Interceptor that gives a call to another node a span, and lets that node continue the trace.
record ForwardTracing(RequestSpan parent, String address) implements ClientInterceptor {
  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(ClientCall.Listener<A> listener, Metadata headers) {
        RequestSpan span = parent.beginForward(address);
        headers.put(PeerClients.TRACEPARENT, span.traceparent());
        super.start(ending(span, listener), headers);
      }
    };
  }

  private static <A> ClientCall.Listener<A> ending(
      RequestSpan span, ClientCall.Listener<A> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onClose(Status status, Metadata trailers) {
        span.end(ErrorReader.outcomeName(status, trailers));
        super.onClose(status, trailers);
      }
    };
  }
}
