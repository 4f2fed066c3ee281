package io.ringhold.server.edge.kv;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls.UnaryMethod;
import io.grpc.stub.StreamObserver;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.load.MessageBatcher;
import io.ringhold.server.edge.load.MessageBatcher.Batch;
import java.time.Duration;

/// Lets a busy node begin the unary calls of many clients together, through its [MessageBatcher].
///
/// @param method the handler of one call, which must not block
record BatchedUnaryMethod<Q, A>(MessageBatcher batcher, boolean writes, UnaryMethod<Q, A> method)
    implements UnaryMethod<Q, A> {
  static <Q, A> UnaryMethod<Q, A> ofReads(MessageBatcher batcher, UnaryMethod<Q, A> method) {
    return new BatchedUnaryMethod<>(batcher, false, method);
  }

  static <Q, A> UnaryMethod<Q, A> ofWrites(MessageBatcher batcher, UnaryMethod<Q, A> method) {
    return new BatchedUnaryMethod<>(batcher, true, method);
  }

  @Override
  public void invoke(Q request, StreamObserver<A> client) {
    if (!batcher.isBusy()) {
      method.invoke(request, client);
      return;
    }
    // With a handler, answering a client that has gone is no error. It cannot be set later.
    ((ServerCallStreamObserver<A>) client).setOnCancelHandler(() -> {});
    // The batch may begin during the call of another client.
    Context call = Context.current();
    Duration left = Duration.ofNanos(CallRunner.deadline().remainingNanos());
    batcher.submit(
        1,
        writes,
        left,
        batch ->
            CallRunner.together(
                call,
                batch.readBatch(),
                () -> method.invoke(request, new Counted<>(client, batch))));
  }

  private record Counted<A>(StreamObserver<A> client, Batch batch) implements StreamObserver<A> {
    @Override
    public void onNext(A response) {
      client.onNext(response);
    }

    @Override
    public void onError(Throwable error) {
      batch.answered();
      client.onError(error);
    }

    @Override
    public void onCompleted() {
      batch.answered();
      client.onCompleted();
    }
  }
}
