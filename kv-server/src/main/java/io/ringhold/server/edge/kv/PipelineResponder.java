package io.ringhold.server.edge.kv;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.wire.GrpcErrors;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Sends the responses of a [PipelineHandler], and ends its RPC after the last one. Responses that
/// are ready at the same time share a message.
final class PipelineResponder {
  /// The size at which a message takes no more responses; the last one added may exceed it.
  private static final int MESSAGE_BYTES = 1 << 20;

  private record Ready(PipelineResponse.One answer, CallMemory memory) {}

  private final ServerCallStreamObserver<PipelineResponse> client;
  private final BooleanSupplier isBusy;
  private final CallMemory memory = CallMemory.current();
  private final Queue<Ready> ready = new ArrayDeque<>();

  /// The memory accounts of responses that were sent, but that the client may not have read yet.
  private final Queue<CallMemory> sent = new ConcurrentLinkedQueue<>();

  private int unanswered;

  /// The number of request messages that hold memory, which is freed when no request is unanswered.
  private int messagesInMemory;

  private boolean isSending;
  private @Nullable Runnable ending;

  /// Whether the call has had requests other than puts, deletes and edits. Their responses may be
  /// large, so a virtual thread sends them instead of a shard's thread.
  private volatile boolean hasValues;

  PipelineResponder(StreamObserver<PipelineResponse> client, BooleanSupplier isBusy) {
    this.isBusy = isBusy;
    this.client = (ServerCallStreamObserver<PipelineResponse>) client;
    // With a handler, answering a client that has gone is no error.
    this.client.setOnCancelHandler(() -> {});
    this.client.setOnReadyHandler(this::taken);
  }

  /// Adds a message's requests to those that await a response. Call it before they begin.
  synchronized void expect(int requests, boolean mayHaveValues) {
    unanswered += requests;
    messagesInMemory++;
    memory.begins();
    if (mayHaveValues) {
      hasValues = true;
    }
  }

  /// Ends the call after its last response, with the error `why`, or normally if that is null.
  synchronized void endAfterLast(@Nullable Failure why) {
    ending = why == null ? client::onCompleted : () -> client.onError(GrpcErrors.of(why));
    settle();
  }

  /// @param delay decides whether the response waits for the others of its request message
  void add(PipelineResponse.One answer, CallMemory ofRequest, ResponseDelay delay) {
    synchronized (this) {
      ready.add(new Ready(answer, ofRequest));
    }
    delay.noteReady();
    // Until its burst ends, this thread may wait for a disk. So others may send the answer before.
    if (!BatchingScope.afterwards(
        () -> flushUnlessHeld(delay, !hasValues || Thread.currentThread().isVirtual()))) {
      flushUnlessHeld(delay, false);
    }
  }

  private void flushUnlessHeld(ResponseDelay delay, boolean onThisThread) {
    if (!delay.holds(System.nanoTime(), () -> flush(!hasValues))) {
      flush(onThisThread);
    }
  }

  private void flush(boolean onThisThread) {
    synchronized (this) {
      if (isSending || ready.isEmpty()) {
        return;
      }
      isSending = true;
    }
    if (onThisThread) {
      send();
    } else {
      // The new thread runs after those of the requests that are about to end, too.
      Thread.startVirtualThread(this::send);
    }
  }

  private void send() {
    for (var message = next(); message.getResponsesCount() > 0; message = next()) {
      client.onNext(message);
      if (client.isReady()) {
        taken();
      }
      synchronized (this) {
        unanswered -= message.getResponsesCount();
        settle();
      }
    }
  }

  /// If all requests are answered, frees their memory, and ends the call if its end was requested.
  private void settle() {
    if (unanswered > 0) {
      return;
    }
    if (ending != null) {
      ending.run();
    }
    for (; messagesInMemory > 0; messagesInMemory--) {
      memory.ends();
    }
  }

  /// Frees the memory of the responses that the client has read, for which others may be waiting.
  private void taken() {
    for (CallMemory part = sent.poll(); part != null; part = sent.poll()) {
      part.taken();
    }
    memory.forgetTakenParts();
  }

  private synchronized PipelineResponse next() {
    PipelineResponse.Builder message = PipelineResponse.newBuilder().setBusy(isBusy.getAsBoolean());
    for (int bytes = 0; bytes < MESSAGE_BYTES && !ready.isEmpty(); ) {
      Ready next = ready.remove();
      bytes += next.answer().getSerializedSize();
      message.addResponses(next.answer());
      sent.add(next.memory());
    }
    isSending = message.getResponsesCount() > 0;
    return message.build();
  }
}
