package io.ringhold.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;

/// Makes a call that races with the shutdown of gRPC's in-process transport end as it would on a
/// real connection.
final class InProcessShutdownRace implements ClientInterceptor {
  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    // Options cannot lose a tracer, so they are made anew with all that the client sets.
    CallOptions corrected =
        CallOptions.DEFAULT.withDeadline(options.getDeadline()).withExecutor(options.getExecutor());
    for (var factory : options.getStreamTracerFactories()) {
      corrected =
          corrected.withStreamTracerFactory(
              factory instanceof SendTracker tracker ? new SentWithMessage(tracker) : factory);
    }
    return new CheckedForwardingClientCall<>(next.newCall(method, corrected)) {
      /// The transport gives up its scheduler if it is shut down between the creation and the start
      /// of a stream, and the start then throws.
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

  /// The transport reports headers as sent even if it was shut down before the stream was created.
  /// It reports a message only on a stream that has reached the server.
  private static final class SentWithMessage extends ClientStreamTracer.Factory {
    private final SendTracker tracker;

    SentWithMessage(SendTracker tracker) {
      this.tracker = tracker;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void outboundMessage(int number) {
          tracker.newClientStreamTracer(info, headers).outboundHeaders();
        }
      };
    }
  }
}
