package io.ringhold.backup;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Blocks a call while its channel connects, and fails it if that takes too long. The machine of a
/// frozen node still accepts TCP connections, and gRPC would wait for the node's handshake until
/// the deadline of the call, or for ever.
record ConnectTimeout(ManagedChannel channel, Duration timeout) implements ClientInterceptor {
  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    try {
      awaitConnection();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the call ends as soon as it waits for its answer
    }
    return next.newCall(method, options);
  }

  /// Waits until the channel has connected or failed to; throws only if the timeout passes first.
  private void awaitConnection() throws InterruptedException {
    long endNanos = System.nanoTime() + timeout.toNanos();
    for (var state = channel.getState(true);
        state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING;
        state = channel.getState(true)) {
      var changed = new Semaphore(0);
      channel.notifyWhenStateChanged(state, changed::release);
      if (!changed.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw Status.UNAVAILABLE.withDescription("no connection in time").asRuntimeException();
      }
    }
  }
}
