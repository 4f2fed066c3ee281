package io.ringhold.server.raft.ratis;

import io.ringhold.server.failure.Causes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.apache.ratis.thirdparty.io.grpc.ServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/// Serves the node's own RPCs ([RaftNodeHooks#questions]) on the Raft port. Messages pass as bytes,
/// as Ratis' shaded gRPC knows none of them. A unary call is handled as a stream of one request.
final class RaftPortRpcService {
  private RaftPortRpcService() {}

  static void addTo(ServerBuilder<?> server, RaftNodeHooks edge) {
    Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
    for (String method : edge.questions()) {
      services
          .computeIfAbsent(
              MethodDescriptor.extractFullServiceName(method), ServerServiceDefinition::builder)
          .addMethod(
              MethodDescriptor.newBuilder(new AsBytes(), new AsBytes())
                  // A stream flushes each message; a unary call only its end.
                  .setType(edge.isStream(method) ? MethodType.BIDI_STREAMING : MethodType.UNARY)
                  .setFullMethodName(method)
                  .build(),
              (call, headers) -> start(edge, call, headers));
    }
    services.values().forEach(service -> server.addService(service.build()));
  }

  private static ServerCall.Listener<byte[]> start(
      RaftNodeHooks edge, ServerCall<byte[], byte[]> call, Metadata headers) {
    String method = call.getMethodDescriptor().getFullMethodName();
    return ServerCalls.<byte[], byte[]>asyncBidiStreamingCall(
            asker -> {
              // With a handler, answering a node that has given up is no error.
              ((ServerCallStreamObserver<byte[]>) asker).setOnCancelHandler(() -> {});
              return new InOrder(
                  question -> edge.answer(method, name -> header(headers, name), question), asker);
            })
        .startCall(call, headers);
  }

  /// Only its place tells the asker which question an answer is for. So a failure ends the call.
  static final class InOrder implements StreamObserver<byte[]> {
    private final Function<byte[], CompletableFuture<byte[]>> answering;
    private final StreamObserver<byte[]> asker;
    private CompletableFuture<?> answered = CompletableFuture.completedFuture(true);

    InOrder(Function<byte[], CompletableFuture<byte[]>> answering, StreamObserver<byte[]> asker) {
      this.answering = answering;
      this.asker = asker;
    }

    @Override
    public void onNext(byte[] question) {
      answered = answered.thenCompose(_ -> answer(question));
    }

    private CompletableFuture<byte[]> answer(byte[] question) {
      return CompletableFuture.completedFuture(question)
          .thenCompose(answering)
          .whenComplete((answer, failure) -> {
            if (failure == null) {
              asker.onNext(answer);
            } else {
              asker.onError(
                  Status.UNAVAILABLE.withDescription(Causes.message(failure)).asException());
            }
          });
    }

    @Override
    public void onError(Throwable cancelled) {}

    @Override
    public void onCompleted() {
      var _ = answered.thenRun(asker::onCompleted);
    }
  }

  private static String header(Metadata headers, String name) {
    return Objects.toString(
        headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)), "");
  }

  private static final class AsBytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream message) {
      try {
        return message.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
