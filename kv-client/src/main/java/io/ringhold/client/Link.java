package io.ringhold.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// One connection to a node, who uses it, and what the client has seen on it.
final class Link {
  /// @param number 0 for the connection that takes all calls but the surplus streams
  record Slot(String address, int number) {}

  private final Slot slot;
  private final ManagedChannel connection;
  private final NodePipeline forwarding;
  private final NodePipeline direct;

  /// When the connection must have sent a request. It is null while it is known to send.
  private final AtomicReference<@Nullable Deadline> toSend;

  private final AtomicLong heardAtNanos = new AtomicLong(System.nanoTime());
  private final AtomicInteger openStreams = new AtomicInteger();

  /// [OpenLinks] has one reference while it hands the link out, and each attempt has one.
  private final AtomicInteger references = new AtomicInteger(1);

  /// @param direct sends with the header that forbids the node to forward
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

  /// The last release shuts the connection down. An earlier shutdown could leave a new attempt in
  /// doubt.
  void release() {
    if (references.decrementAndGet() == 0) {
      connection.shutdown();
    }
  }

  /// Returns null if the connection has no room for another stream.
  @Nullable StreamPlace takeStreamPlace() {
    return StreamPlace.take(openStreams);
  }

  /// A request can be left unsent on a good connection, if its time was up before it began. But a
  /// channel can also call itself ready for ever without a connection (grpc-java 12958).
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
