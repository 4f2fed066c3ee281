package io.ringhold.server.routing;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.peer.v1.AskShardsRequest;
import io.ringhold.api.peer.v1.AskShardsResponse;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.status.StatusDetails;
import io.ringhold.server.time.BatchingScope;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// Sends many per-shard requests in one `Peer/AskShards` RPC. Each ends as if it were sent alone.
final class AskShardsCall implements StreamObserver<AskShardsResponse> {
  // Together these keep a call well below the largest message that a node accepts.
  private static final int REQUESTS_MAX = 64;
  private static final int REQUEST_BYTES_MAX = 16 * 1024;

  /// @param peer a stub for the node, with the request's deadline
  /// @param response is empty if the request was not carried out, and has to be sent alone
  record Part(
      String node,
      PeerGrpc.PeerBlockingStub peer,
      AskShardsRequest.One request,
      CompletableFuture<Optional<AskShardsResponse>> response) {
    boolean isSmall() {
      return request.getSerializedSize() <= REQUEST_BYTES_MAX;
    }

    /// Waits for the response; empty if the request must be sent alone. Throws as a gRPC stub does.
    Optional<AskShardsResponse> await() {
      try {
        return response.get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Status.CANCELLED.withCause(e).asRuntimeException();
      } catch (ExecutionException e) {
        throw Status.fromThrowable(e).asRuntimeException(Status.trailersFromThrowable(e));
      }
    }
  }

  private final List<Part> parts;

  private AskShardsCall(List<Part> parts) {
    this.parts = parts;
  }

  /// Sends requests to one node without blocking, up to 64 per RPC, with the deadline of the last.
  /// A request that would be alone in its RPC is not sent: its response completes as empty.
  static void send(List<Part> parts) {
    Lists.partition(parts, REQUESTS_MAX).forEach(some -> new AskShardsCall(some).start());
  }

  static void sendByEarliestDeadline(List<Part> parts) {
    Comparator<Part> byDeadline =
        Comparator.comparing(part -> requireNonNull(part.peer().getCallOptions().getDeadline()));
    Context.ROOT.run(() -> send(parts.stream().sorted(byDeadline.reversed()).toList()));
  }

  private void start() {
    if (parts.size() == 1) {
      handBack();
      return;
    }
    try {
      var request = AskShardsRequest.newBuilder();
      parts.forEach(part -> request.addRequests(part.request()));
      var peer = parts.getLast().peer();
      var call = peer.getChannel().newCall(PeerGrpc.getAskShardsMethod(), peer.getCallOptions());
      ClientCalls.asyncServerStreamingCall(call, request.build(), this);
    } catch (RuntimeException | Error e) {
      onError(e);
    }
  }

  private void handBack() {
    parts.forEach(part -> part.response().complete(Optional.empty()));
  }

  @Override
  public void onNext(AskShardsResponse answer) {
    BatchingScope.of(() -> {
      complete(answer);
      answer.getMoreList().forEach(this::complete);
    });
  }

  private void complete(AskShardsResponse answer) {
    var response = parts.get(answer.getRequest()).response();
    if (answer.hasError()) {
      response.completeExceptionally(StatusDetails.decode(answer.getError()));
    } else {
      response.complete(Optional.of(answer));
    }
  }

  @Override
  public void onError(Throwable error) {
    if (Status.fromThrowable(error).getCode() == Status.Code.UNIMPLEMENTED) {
      handBack(); // The node is older than this call, and has done nothing.
    } else {
      parts.forEach(part -> part.response().completeExceptionally(error));
    }
  }

  @Override
  public void onCompleted() {
    if (!parts.stream().allMatch(part -> part.response().isDone())) {
      onError(Status.INTERNAL.withDescription("an answer is missing").asRuntimeException());
    }
  }
}
