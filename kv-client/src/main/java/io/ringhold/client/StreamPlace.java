package io.ringhold.client;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Counts one scan or watch against the limit of its connection, until gRPC closes the stream.
final class StreamPlace extends ClientStreamTracer.Factory {
  /// The limit on scans and watches on one connection. By default haproxy allows 100 open calls and
  /// nginx 128, and endless streams that used them all would hold up other requests.
  static final int STREAMS_PER_CONNECTION = 50;

  private final AtomicInteger openStreams;
  private final AtomicBoolean isTaken = new AtomicBoolean(true);

  private StreamPlace(AtomicInteger openStreams) {
    this.openStreams = openStreams;
  }

  /// Increments `openStreams` and returns the handle that undoes it, or null if it is at the limit.
  static @Nullable StreamPlace take(AtomicInteger openStreams) {
    int before = openStreams.getAndUpdate(open -> Math.min(open + 1, STREAMS_PER_CONNECTION));
    return before < STREAMS_PER_CONNECTION ? new StreamPlace(openStreams) : null;
  }

  void release() {
    if (isTaken.getAndSet(false)) {
      openStreams.decrementAndGet();
    }
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void streamClosed(Status status) {
        release();
      }
    };
  }
}
