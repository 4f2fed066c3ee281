package io.ringhold.client;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// A gRPC stream tracer that records whether a request may have been sent: if not, it cannot have
/// been applied. Use one for each call. It also serves plain gRPC calls outside this library.
public final class SendTracker extends ClientStreamTracer.Factory {
  private volatile boolean sent;

  public boolean sent() {
    return sent;
  }

  /// Of the call to follow.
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
      public void outboundHeaders() {
        sent = true;
      }
    };
  }
}
