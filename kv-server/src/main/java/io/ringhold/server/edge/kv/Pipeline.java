package io.ringhold.server.edge.kv;

import com.google.protobuf.MessageLite;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.api.v1.PipelineResponse.One;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.edge.calls.OperationTimes;
import io.ringhold.server.edge.calls.Subject;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.time.Burst;
import io.ringhold.server.wire.GrpcErrors;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;

/// The requests of one call, each of which is carried out as if it had come alone. What is done at
/// the same time is answered in one message.
final class Pipeline {
  private static final int REQUESTS_MAX = 1_000;

  /// A message ends with the answer that brings it to this size: so no client gets more than this
  /// and one value.
  private static final int MESSAGE_BYTES = 1 << 20;

  private final KvGrpc.AsyncService service;
  private final OperationTimes times;
  private final ServerCallStreamObserver<PipelineResponse> client;
  private final CallMemory memory = CallMemory.current();
  private final long beganAtNanos = System.nanoTime();
  private final Queue<Done> done = new ArrayDeque<>();

  /// Of answers that the client may not have taken yet.
  private final Queue<CallMemory> sent = new ConcurrentLinkedQueue<>();

  private record Done(One answer, CallMemory memory) {}

  private int unanswered;
  private boolean isSending;

  /// Whether answers may be large. The thread of a shard has no time to send those.
  private boolean hasValues;

  Pipeline(
      KvGrpc.AsyncService service, OperationTimes times, StreamObserver<PipelineResponse> client) {
    this.service = service;
    this.times = times;
    this.client = (ServerCallStreamObserver<PipelineResponse>) client;
  }

  void run(PipelineRequest request) {
    // With a handler, answering a client that has gone is no error.
    client.setOnCancelHandler(() -> {});
    client.setOnReadyHandler(this::taken);
    unanswered = request.getRequestsCount();
    if (unanswered > REQUESTS_MAX) {
      client.onError(
          GrpcErrors.of(Errors.limit("the pipeline", unanswered, REQUESTS_MAX, "requests")));
      return;
    }
    if (unanswered == 0) {
      client.onCompleted();
      return;
    }
    hasValues =
        !request.getRequestsList().stream()
            .allMatch(one -> one.hasPut() || one.hasDelete() || one.hasEdit());
    memory.begins();
    // In a burst, the requests that are forwarded to one node stay together.
    Burst.of(() -> Calls.together(() -> begin(request)));
  }

  private void begin(PipelineRequest request) {
    for (int i = 0; i < request.getRequestsCount(); i++) {
      PipelineRequest.One one = request.getRequests(i);
      int number = i;
      memory.part(() -> {
        try {
          memory.requireRoom();
          begin(one, number);
        } catch (Failure e) {
          refuse(number, e);
        }
      });
    }
  }

  private void refuse(int number, Failure why) {
    new Part<>("pipeline", Subject.NONE, number, (_, _) -> {}).onError(GrpcErrors.of(why));
  }

  private void begin(PipelineRequest.One one, int number) {
    switch (one.getRequestCase()) {
      case PUT ->
          service.put(
              one.getPut(),
              new Part<>("put", Subject.of(one.getPut()), number, One.Builder::setPut));
      case GET ->
          service.get(
              one.getGet(),
              new Part<>("get", Subject.of(one.getGet()), number, One.Builder::setGet));
      case DELETE ->
          service.delete(
              one.getDelete(),
              new Part<>("delete", Subject.of(one.getDelete()), number, One.Builder::setDelete));
      case EDIT ->
          service.edit(
              one.getEdit(),
              new Part<>("edit", Subject.of(one.getEdit()), number, One.Builder::setEdit));
      case TXN ->
          service.txn(
              one.getTxn(),
              new Part<>("txn", Subject.of(one.getTxn()), number, One.Builder::setTxn));
      case GET_SIBLINGS ->
          service.getSiblings(
              one.getGetSiblings(),
              new Part<>(
                  "getsiblings",
                  Subject.of(one.getGetSiblings()),
                  number,
                  One.Builder::setSiblings));
      case UPDATE ->
          service.update(
              one.getUpdate(),
              new Part<>("update", Subject.of(one.getUpdate()), number, One.Builder::setSiblings));
      case REQUEST_NOT_SET -> {
        String why =
            "request %d is empty, or of a kind that this node does not know".formatted(number);
        refuse(number, Errors.invalid("UNKNOWN_REQUEST", why));
      }
    }
  }

  private final class Part<T extends MessageLite> implements StreamObserver<T> {
    private final CallMemory memory = CallMemory.current();
    private final String verb;
    private final Subject subject;
    private final One.Builder answer;
    private final BiConsumer<One.Builder, T> setter;

    Part(String verb, Subject subject, int number, BiConsumer<One.Builder, T> setter) {
      this.verb = verb;
      this.subject = subject;
      this.answer = One.newBuilder().setRequest(number);
      this.setter = setter;
    }

    @Override
    public void onNext(T response) {
      setter.accept(answer, response);
    }

    @Override
    public void onError(Throwable error) {
      answer.setError(Objects.requireNonNull(StatusProto.fromThrowable(error)).toByteString());
      times.ended(verb, subject, error, beganAtNanos);
      answered(new Done(answer.build(), memory));
    }

    @Override
    public void onCompleted() {
      times.ended(verb, subject, null, beganAtNanos);
      answered(new Done(answer.build(), memory));
    }
  }

  private void answered(Done answer) {
    synchronized (done) {
      done.add(answer);
      if (isSending) {
        return;
      }
      isSending = true;
    }
    if (!Burst.afterwards(hasValues ? this::sendAside : this::send)) {
      sendAside();
    }
  }

  /// Its turn comes after those that are about to end, too.
  private void sendAside() {
    Thread.startVirtualThread(this::send);
  }

  private void send() {
    for (var some = next(); some.getResponsesCount() > 0; some = next()) {
      client.onNext(some);
      if (client.isReady()) {
        taken();
      }
      unanswered -= some.getResponsesCount();
      if (unanswered == 0) {
        client.onCompleted();
        memory.ends();
        return;
      }
    }
  }

  /// The client has taken what was sent. Others may wait for the room, also in this very call.
  private void taken() {
    for (CallMemory memory = sent.poll(); memory != null; memory = sent.poll()) {
      memory.taken();
    }
  }

  private PipelineResponse next() {
    PipelineResponse.Builder message = PipelineResponse.newBuilder();
    synchronized (done) {
      for (int bytes = 0; bytes < MESSAGE_BYTES && !done.isEmpty(); ) {
        Done next = done.remove();
        bytes += next.answer().getSerializedSize();
        message.addResponses(next.answer());
        sent.add(next.memory());
      }
      isSending = message.getResponsesCount() > 0;
    }
    return message.build();
  }
}
