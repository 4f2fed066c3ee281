package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Ringhold without a client library: each request is a unary call to a random node. The bench does
/// not use the classes of `kv-api`, so it names the few fields by their numbers in `kv.proto`.
final class GrpcStore implements Store {
  private static final MethodDescriptor<Empty, Empty> PUT = method("Put");
  private static final MethodDescriptor<Empty, Empty> GET = method("Get");
  private static final int REQUEST_KEY = 2;
  private static final int REQUEST_VALUE = 3;
  private static final int RESPONSE_ENTRY = 2;
  private static final int DEADLINE_SECONDS = 10;

  private final List<ManagedChannel> channels;

  GrpcStore(List<String> endpoints) {
    channels = endpoints.stream().map(GrpcStore::channel).toList();
  }

  @Override
  public void put(byte[] key, byte[] value) {
    var _ = call(PUT, request(key).addField(REQUEST_VALUE, field(value)));
  }

  @Override
  public void get(byte[] key) {
    if (!call(GET, request(key)).hasField(RESPONSE_ENTRY)) {
      throw new IllegalStateException("lost: " + new String(key, UTF_8));
    }
  }

  @Override
  public void scan(byte[] from, int entries) {
    throw new UnsupportedOperationException("plain gRPC measures only PUT and GET");
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private UnknownFieldSet call(
      MethodDescriptor<Empty, Empty> method, UnknownFieldSet.Builder fields) {
    var channel = channels.get(ThreadLocalRandom.current().nextInt(channels.size()));
    var options = CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    var request = Empty.newBuilder().setUnknownFields(fields.build()).build();
    return ClientCalls.blockingUnaryCall(channel, method, options, request).getUnknownFields();
  }

  private static UnknownFieldSet.Builder request(byte[] key) {
    return UnknownFieldSet.newBuilder().addField(REQUEST_KEY, field(key));
  }

  private static UnknownFieldSet.Field field(byte[] bytes) {
    return UnknownFieldSet.Field.newBuilder()
        .addLengthDelimited(ByteString.copyFrom(bytes))
        .build();
  }

  private static MethodDescriptor<Empty, Empty> method(String name) {
    var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
    return MethodDescriptor.newBuilder(marshaller, marshaller)
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName("ringhold.v1.Kv/" + name)
        .build();
  }

  static ManagedChannel channel(String endpoint) {
    return ManagedChannelBuilder.forTarget(endpoint).usePlaintext().disableRetry().build();
  }
}
