package io.ringhold.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// One connection to a node, with its reference count and what the client has observed on it.
final class Link {
  /// @param number 0 for a node's main connection; higher for extra ones that carry only streams
  record Slot(String address, int number) {}

  private final Slot slot;
  private final ManagedChannel connection;
  private final NodePipeline forwarding;
  private final NodePipeline direct;

  /// The deadline for a new or failing connection to get a request sent; null once it has sent one.
  private final AtomicReference<@Nullable Deadline> toSend;

  private final AtomicLong heardAtNanos = new AtomicLong(System.nanoTime());
  private final AtomicInteger openStreams = new AtomicInteger();

  /// The reference count: one while [OpenLinks] holds this link, and one for each running attempt.
  private final AtomicInteger references = new AtomicInteger(1);

  /// @param direct the pipeline whose requests the node must not forward to another node
  Link(
      Slot slot,
      ManagedChannel connection,
      NodePipeline forwarding,
      NodePipeline direct,
      Duration connectTimeout) {
    this.slot = slot;
    this.connection = connection;
    this.forwarding = forwarding;
    this.direct = direct;
    toSend = new AtomicReference<>(Deadline.in(connectTimeout));
  }

  Slot slot() {
    return slot;
  }

  NodePipeline to(RpcTarget target) {
    return target.direct() ? direct : forwarding;
  }

  /// Adds a reference for an attempt. Returns false if the link is already shut down.
  boolean acquire() {
    return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  /// Drops a reference. Only the last one shuts the connection down, because an earlier shutdown
  /// could leave a new attempt in doubt.
  void release() {
    if (references.decrementAndGet() == 0) {
      connection.shutdown();
    }
  }

  /// Reserves room for a stream on this connection, or returns null if it is full.
  @Nullable StreamPlace takeStreamPlace() {
    return StreamPlace.take(openStreams);
  }

  /// Whether to keep this connection after it failed to send a request: only while gRPC reports it
  /// as ready or connecting, and only until `timeout` has passed without a send. The request may
  /// merely have run out of time, but a channel can also report READY for ever (grpc-java 12958).
  boolean isWorthKeeping(Duration timeout) {
    toSend.compareAndSet(null, Deadline.in(timeout));
    Deadline end = toSend.get();
    ConnectivityState state = connection.getState(false);
    return (state == ConnectivityState.READY || state == ConnectivityState.CONNECTING)
        && (end == null || !end.remaining().isZero());
  }

  void sent() {
    if (toSend.get() != null) {
      toSend.set(null);
    }
  }

  void heard() {
    heardAtNanos.lazySet(System.nanoTime());
  }

  boolean hasBeenSilentFor(Duration time) {
    return System.nanoTime() - heardAtNanos.get() >= time.toNanos();
  }
}
