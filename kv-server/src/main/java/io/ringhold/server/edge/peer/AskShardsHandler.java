package io.ringhold.server.edge.peer;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls.UnaryMethod;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.peer.v1.AskShardsRequest;
import io.ringhold.api.peer.v1.AskShardsResponse;
import io.ringhold.api.peer.v1.PinShardRequest;
import io.ringhold.api.peer.v1.PinShardResponse;
import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.api.peer.v1.TransactRequest;
import io.ringhold.api.peer.v1.TransactResponse;
import io.ringhold.api.status.StatusDetails;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.wire.GrpcErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Serves `Peer/AskShards`, a batch of per-shard requests. It dispatches each to its ordinary
/// handler and streams each response when it is ready, so a stalled shard delays no other.
record AskShardsHandler(
    UnaryMethod<ScanShardRequest, ScanShardResponse> scan,
    UnaryMethod<PinShardRequest, PinShardResponse> pin,
    UnaryMethod<ReadHistoryRequest, HistoryPage> history,
    UnaryMethod<TransactRequest, TransactResponse> transact) {
  void serve(AskShardsRequest request, StreamObserver<AskShardsResponse> caller) {
    if (request.getRequestsCount() == 0) {
      caller.onCompleted();
      return;
    }
    var replies =
        new Replies(
            (ServerCallStreamObserver<AskShardsResponse>) caller, request.getRequestsCount());
    BatchingScope.of(() -> {
      for (int i = 0; i < request.getRequestsCount(); i++) {
        AskShardsRequest.One one = request.getRequests(i);
        var reply = AskShardsResponse.newBuilder().setRequest(i);
        CallMemory.current().part(() -> begin(one, reply, replies));
      }
    });
  }

  private void begin(AskShardsRequest.One one, AskShardsResponse.Builder reply, Replies replies) {
    switch (one.getRequestCase()) {
      case SCAN -> scan.invoke(one.getScan(), replies.observer(reply, reply::setScan));
      case PIN -> pin.invoke(one.getPin(), replies.observer(reply, reply::setPin));
      case HISTORY -> history.invoke(one.getHistory(), replies.observer(reply, reply::setHistory));
      case TRANSACT ->
          transact.invoke(one.getTransact(), replies.observer(reply, reply::setTransact));
      case REQUEST_NOT_SET -> {
        String why = "the request is empty, or of a kind that this node does not know";
        replies
            .observer(reply, _ -> {})
            .onError(GrpcErrors.of(Errors.invalid("UNKNOWN_REQUEST", why)));
      }
    }
  }

  private static final class Replies {
    /// The largest response that is held back to share a message; a larger one is sent at once.
    private static final int HELD_BYTES_MAX = 16 * 1024;

    private record Ready(AskShardsResponse reply, CallMemory part) {}

    private final List<Ready> ready = new ArrayList<>();
    private final ServerCallStreamObserver<AskShardsResponse> caller;
    private final CallMemory memory = CallMemory.current();

    /// The memory accounts of responses that were sent, but that the caller may not have read yet.
    private final Queue<CallMemory> sent = new ConcurrentLinkedQueue<>();

    private int unanswered;

    Replies(ServerCallStreamObserver<AskShardsResponse> caller, int requests) {
      this.caller = caller;
      unanswered = requests;
      // With a handler, answering a caller that has gone is no error.
      caller.setOnCancelHandler(() -> {});
      caller.setOnReadyHandler(this::taken);
      memory.begins();
    }

    <T> StreamObserver<T> observer(AskShardsResponse.Builder reply, Consumer<T> setter) {
      CallMemory part = CallMemory.current();
      return new StreamObserver<T>() {
        @Override
        public void onNext(T response) {
          setter.accept(response);
        }

        @Override
        public void onError(Throwable error) {
          reply.setError(StatusDetails.encode(error));
          onCompleted();
        }

        @Override
        public void onCompleted() {
          send(reply.build(), part);
        }
      };
    }

    /// Sends a response, whose memory account is `part`. A small one waits for the end of the
    /// current [BatchingScope] (one log entry, say), so that those of that scope share a message.
    private synchronized void send(AskShardsResponse reply, CallMemory part) {
      ready.add(new Ready(reply, part));
      if (reply.getSerializedSize() > HELD_BYTES_MAX || !BatchingScope.afterwards(this::flush)) {
        flush();
      }
    }

    private synchronized void flush() {
      if (ready.isEmpty()) {
        return;
      }
      var message = ready.getFirst().reply().toBuilder();
      ready.subList(1, ready.size()).forEach(one -> message.addMore(one.reply()));
      caller.onNext(message.build());
      ready.forEach(one -> sent.add(one.part()));
      unanswered -= ready.size();
      ready.clear();
      if (caller.isReady()) {
        taken();
      }
      if (unanswered == 0) {
        caller.onCompleted();
        memory.ends();
      }
    }

    private void taken() {
      for (CallMemory part = sent.poll(); part != null; part = sent.poll()) {
        part.taken();
      }
    }
  }
}
