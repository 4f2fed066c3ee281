package io.ringhold.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// A gRPC stream tracer that records whether a request may have been sent. If its call has ended
/// and it was not sent, it cannot have been applied. Use one for each call. It also serves plain
/// gRPC calls outside this library.
///
/// A request counts as sent as soon as a connection has accepted it. The request may then wait
/// behind a full socket, and gRPC does not withdraw it when the call ends.
public final class SendTracker extends ClientStreamTracer.Factory {
  private volatile boolean sent;

  public boolean sent() {
    return sent;
  }

  CallOptions options(Duration timeout) {
    return CallOptions.DEFAULT
        .withStreamTracerFactory(this)
        .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void streamCreated(Attributes connection, Metadata sameHeaders) {
        sent = true;
      }
    };
  }
}
