package io.ringhold.verify;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// A collector of OTLP traces on loopback. It reads them by the field numbers of `trace.proto`.
final class OtlpReceiver implements AutoCloseable {
  private static final String SERVICE = "opentelemetry.proto.collector.trace.v1.TraceService";

  record Span(
      String trace, String id, String parent, String name, Map<String, String> attributes) {}

  private final List<ByteString> exports = new CopyOnWriteArrayList<>();
  private final Server server;

  OtlpReceiver() throws IOException {
    var any = ProtoUtils.marshaller(Empty.getDefaultInstance());
    var export =
        MethodDescriptor.newBuilder(any, any)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(SERVICE + "/Export")
            .build();
    ServerCalls.UnaryMethod<Empty, Empty> keep =
        (request, answer) -> {
          exports.add(request.toByteString());
          answer.onNext(Empty.getDefaultInstance());
          answer.onCompleted();
        };
    var service =
        ServerServiceDefinition.builder(SERVICE)
            .addMethod(export, ServerCalls.asyncUnaryCall(keep));
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service.build())
            .build()
            .start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + server.getPort();
  }

  /// All bytes that it has received.
  String text() {
    return exports.stream().map(ByteString::toStringUtf8).collect(joining());
  }

  List<Span> spans() {
    return exports.stream()
        .flatMap(export -> all(export, 1))
        .flatMap(resource -> all(resource, 2))
        .flatMap(scope -> all(scope, 2))
        .map(OtlpReceiver::span)
        .toList();
  }

  private static Span span(ByteString span) {
    Map<String, String> attributes =
        all(span, 9)
            .collect(toMap(pair -> one(pair, 1).toStringUtf8(), pair -> value(one(pair, 2))));
    return new Span(
        hex(span, 1), hex(span, 2), hex(span, 4), one(span, 5).toStringUtf8(), attributes);
  }

  private static String value(ByteString any) {
    List<Long> number = field(any, 3).getVarintList();
    return number.isEmpty() ? one(any, 1).toStringUtf8() : number.getFirst().toString();
  }

  private static String hex(ByteString message, int number) {
    return HexFormat.of().formatHex(one(message, number).toByteArray());
  }

  private static ByteString one(ByteString message, int number) {
    return all(message, number).findFirst().orElse(ByteString.EMPTY);
  }

  private static Stream<ByteString> all(ByteString message, int number) {
    return field(message, number).getLengthDelimitedList().stream();
  }

  private static UnknownFieldSet.Field field(ByteString message, int number) {
    try {
      return UnknownFieldSet.parseFrom(message).getField(number);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
