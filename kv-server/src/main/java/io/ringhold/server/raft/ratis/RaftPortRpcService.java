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

  static void addTo(ServerBuilder<?> server, RaftNodeHooks hooks) {
    Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
    for (String method : hooks.questions()) {
      services
          .computeIfAbsent(
              MethodDescriptor.extractFullServiceName(method), ServerServiceDefinition::builder)
          .addMethod(
              MethodDescriptor.newBuilder(new AsBytes(), new AsBytes())
                  // A stream flushes each message; a unary call only its end.
                  .setType(hooks.isStream(method) ? MethodType.BIDI_STREAMING : MethodType.UNARY)
                  .setFullMethodName(method)
                  .build(),
              (call, headers) -> start(hooks, call, headers));
    }
    services.values().forEach(service -> server.addService(service.build()));
  }

  private static ServerCall.Listener<byte[]> start(
      RaftNodeHooks hooks, ServerCall<byte[], byte[]> call, Metadata headers) {
    String method = call.getMethodDescriptor().getFullMethodName();
    return ServerCalls.<byte[], byte[]>asyncBidiStreamingCall(
            caller -> {
              // With a handler, answering a node that has given up is no error.
              ((ServerCallStreamObserver<byte[]>) caller).setOnCancelHandler(() -> {});
              return new InOrder(
                  request -> hooks.answer(method, name -> header(headers, name), request), caller);
            })
        .startCall(call, headers);
  }

  /// Answers a stream's requests in order. Only the order matches them up, so a failure ends it.
  static final class InOrder implements StreamObserver<byte[]> {
    private final Function<byte[], CompletableFuture<byte[]>> answering;
    private final StreamObserver<byte[]> caller;
    private CompletableFuture<?> answered = CompletableFuture.completedFuture(true);

    InOrder(Function<byte[], CompletableFuture<byte[]>> answering, StreamObserver<byte[]> caller) {
      this.answering = answering;
      this.caller = caller;
    }

    @Override
    public void onNext(byte[] request) {
      answered = answered.thenCompose(_ -> answer(request));
    }

    private CompletableFuture<byte[]> answer(byte[] request) {
      return CompletableFuture.completedFuture(request)
          .thenCompose(answering)
          .whenComplete((answer, failure) -> {
            if (failure == null) {
              caller.onNext(answer);
            } else {
              caller.onError(
                  Status.UNAVAILABLE.withDescription(Causes.message(failure)).asException());
            }
          });
    }

    @Override
    public void onError(Throwable cancelled) {}

    @Override
    public void onCompleted() {
      var _ = answered.thenRun(caller::onCompleted);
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
