package io.ringhold.server.edge.calls;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.edge.login.AuthInterceptor;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Sends the responses of a streaming gRPC call with backpressure. Each send blocks until the
/// client has taken the previous response, so a slow reader holds only one in memory.
public final class ResponseStream<T extends MessageLite> {
  private final CallMemory memory = CallMemory.current();
  private final ServerCallStreamObserver<T> observer;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Must run on gRPC's thread before the RPC method returns, as gRPC takes listeners only then.
  ResponseStream(ServerCallStreamObserver<T> observer) {
    this.observer = observer;
    observer.setOnReadyHandler(this::signal);
    observer.setOnCancelHandler(this::signal);
  }

  private void signal() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Waits until gRPC can take another message, reserves memory for `answer`, and sends it.
  ///
  /// @throws io.grpc.StatusRuntimeException when the client has gone
  public void send(T answer) throws InterruptedException {
    awaitTaken();
    memory.holds(answer.getSerializedSize());
    sendNow(answer);
  }

  /// Sends a response at once. The caller must have called [#awaitTaken] and reserved its memory.
  ///
  /// @throws io.ringhold.server.failure.Failure when the client's login is no longer valid
  public void sendNow(T answer) {
    AuthInterceptor.recheckBeforeSending();
    observer.onNext(answer);
  }

  /// Waits until flow control allows another message, because the client has read the earlier ones.
  ///
  /// @throws io.grpc.StatusRuntimeException when the client has gone
  public void awaitTaken() throws InterruptedException {
    while (!isTakenWithin(Duration.ofDays(1))) {}
  }

  public boolean isTakenWithin(Duration time) throws InterruptedException {
    long left = time.toNanos();
    lock.lock();
    try {
      while (!observer.isReady() && !observer.isCancelled()) {
        memory.clientsTurn();
        if (left <= 0) {
          return false;
        }
        left = changed.awaitNanos(left);
      }
      memory.ourTurn();
    } finally {
      lock.unlock();
    }
    if (observer.isCancelled()) {
      throw Status.CANCELLED.withDescription("the client has gone").asRuntimeException();
    }
    return true;
  }
}
