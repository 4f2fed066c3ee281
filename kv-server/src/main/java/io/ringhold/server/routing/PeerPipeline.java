package io.ringhold.server.routing;

import static java.util.Objects.requireNonNull;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.status.StatusDetails;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.api.v1.PipelineResponse.One;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.PeerBatcher;
import io.ringhold.server.wire.GrpcErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/// Sends requests to the key-value service of one other node, and never blocks. Puts, deletes and
/// gets share calls of `Kv/Pipeline`, and each ends as it would in a call of its own.
final class PeerPipeline {
  private final PeerClients peers;
  private final String node;

  // Reads are answered much sooner than writes, so each kind has calls of its own.
  private final PeerBatcher<PointRequest> reads = PeerBatcher.withinScopes(this::send);
  private final PeerBatcher<PointRequest> writes = PeerBatcher.withinScopes(this::send);

  PeerPipeline(PeerClients peers, String node) {
    this.peers = peers;
    this.node = node;
  }

  /// Sends a put, a delete or a get, in a shared call if possible.
  CompletableFuture<One> submit(PipelineRequest.One.Builder message, Deadline deadline) {
    var request = new PointRequest(message.build(), deadline);
    if (request.mayShare(System.nanoTime())) {
      (message.hasGet() ? reads : writes).add(request);
    } else {
      send(List.of(request));
    }
    return request.response();
  }

  /// Sends a request in an RPC of its own, which is cancelled with the current gRPC context.
  <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, Deadline deadline) {
    try {
      return PeerClients.completable(
          ClientCalls.futureUnaryCall(peers.kv(node, method, deadline), request));
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void send(List<PointRequest> requests) {
    List<PointRequest> wanted = new ArrayList<>();
    for (PointRequest request : requests) {
      if (request.caller().isCancelled() || request.deadline().isOver()) {
        request.response().completeExceptionally(GrpcErrors.of(Errors.refused(Refusal.ABANDONED)));
      } else {
        wanted.add(request);
      }
    }
    for (List<PointRequest> call : PointRequest.inCalls(wanted)) {
      if (call.size() == 1) {
        call.getFirst().caller().run(() -> sendAlone(call.getFirst()));
      } else {
        // A shared call must not be cancelled with the client on whose thread it begins.
        Context.ROOT.run(() -> sendTogether(call));
      }
    }
  }

  private void sendAlone(PointRequest request) {
    PipelineRequest.One message = request.message();
    if (message.hasPut()) {
      sendAlone(request, KvGrpc.getPutMethod(), message.getPut(), One.Builder::setPut);
    } else if (message.hasDelete()) {
      sendAlone(request, KvGrpc.getDeleteMethod(), message.getDelete(), One.Builder::setDelete);
    } else {
      sendAlone(request, KvGrpc.getGetMethod(), message.getGet(), One.Builder::setGet);
    }
  }

  private <Q, A> void sendAlone(
      PointRequest request,
      MethodDescriptor<Q, A> method,
      Q message,
      BiFunction<One.Builder, A, One.Builder> setter) {
    var _ =
        call(method, message, request.deadline())
            .handle((answer, error) ->
                error == null
                    ? request.response().complete(setter.apply(One.newBuilder(), answer).build())
                    : request.response().completeExceptionally(error));
  }

  private void sendTogether(List<PointRequest> requests) {
    var answers = new Answers(requests);
    try {
      var message = PipelineRequest.newBuilder();
      requests.forEach(request -> message.addRequests(request.message()));
      var call = peers.kv(node, KvGrpc.getPipelineMethod(), requests.getFirst().deadline());
      ClientCalls.asyncServerStreamingCall(call, message.build(), answers);
    } catch (RuntimeException | Error e) {
      answers.onError(e);
    }
  }

  private final class Answers implements StreamObserver<PipelineResponse> {
    /// The unanswered requests by index. Answered ones are removed, as no budget counts their heap.
    private final Map<Integer, PointRequest> unanswered = new ConcurrentHashMap<>();

    Answers(List<PointRequest> requests) {
      for (int number = 0; number < requests.size(); number++) {
        unanswered.put(number, requests.get(number));
      }
    }

    @Override
    public void onNext(PipelineResponse some) {
      BatchingScope.of(() -> some.getResponsesList().forEach(this::complete));
    }

    private void complete(One answer) {
      var response = requireNonNull(unanswered.remove(answer.getRequest())).response();
      if (answer.hasError()) {
        response.completeExceptionally(StatusDetails.decode(answer.getError()));
      } else {
        response.complete(answer);
      }
    }

    @Override
    public void onError(Throwable error) {
      if (Status.fromThrowable(error).getCode() == Status.Code.UNIMPLEMENTED) {
        // The node is older than shared calls, and has done nothing. This is not remembered,
        // because the node is about to be upgraded.
        unanswered.values().forEach(request -> send(List.of(request)));
      } else {
        unanswered.values().forEach(request -> request.response().completeExceptionally(error));
      }
    }

    @Override
    public void onCompleted() {
      if (!unanswered.isEmpty()) {
        onError(Status.INTERNAL.withDescription("an answer is missing").asRuntimeException());
      }
    }
  }
}
