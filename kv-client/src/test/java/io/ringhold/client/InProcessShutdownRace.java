package io.ringhold.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;

/// gRPC's in-process transport gives up its scheduler if it is shut down between the creation and
/// the start of a stream, and the start then throws. This ends such a call as a real connection
/// would.
final class InProcessShutdownRace implements ClientInterceptor {
  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new CheckedForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      protected void checkedStart(Listener<R> listener, Metadata headers) throws StatusException {
        try {
          delegate().start(listener, headers);
        } catch (NullPointerException e) {
          if (!"scheduler".equals(e.getMessage())) {
            throw new AssertionError(e);
          }
          throw Status.UNAVAILABLE.withDescription("the connection was closed").asException();
        }
      }
    };
  }
}
