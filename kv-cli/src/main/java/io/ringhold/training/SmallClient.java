package io.ringhold.training;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.stub.MetadataUtils;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.RequestIdentity;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// A client with a connection of its own and one request at a time. It makes the calls of the Go
/// and Python clients and of plain gRPC, which the Java client does not make.
final class SmallClient {
  private static final int STREAMED_REQUESTS = 30;
  private static final int DIRECT_PAIRS = 5;
  private static final int ROUTED_PAIRS = 3;

  private final ManagedChannel channel;
  private final RequestIdentity.Builder identity = RequestIdentity.newBuilder();

  SmallClient(String address) {
    channel = ManagedChannelBuilder.forTarget(address).usePlaintext().build();
    var id = new byte[16];
    ThreadLocalRandom.current().nextBytes(id);
    identity.setClientId(ByteString.copyFrom(id));
  }

  /// @param led the keys whose shard the node leads
  /// @param all the keys of all shards, most of which the node forwards, or reads as a follower
  void round(List<byte[]> led, List<byte[]> all) {
    var routed = KvGrpc.newBlockingV2Stub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
    try {
      var headers = new Metadata();
      headers.put(header("ringhold-no-forward"), "1");
      headers.put(
          header("ringhold-cluster-id"),
          routed.clusterMap(ClusterMapRequest.getDefaultInstance()).getClusterId());
      var direct = routed.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
      stream(direct, led);
      putAndGet(routed, all, ROUTED_PAIRS);
      putAndGet(direct, led, DIRECT_PAIRS);
    } catch (StatusException e) {
      // This client does not retry, and leaderships still move in a new cluster.
      System.err.println("training: a client ends its round early: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static Metadata.Key<String> header(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private void stream(KvGrpc.KvBlockingV2Stub node, List<byte[]> keys)
      throws StatusException, InterruptedException {
    var writes = node.streamingPipeline();
    var reads = node.streamingPipeline();
    for (int i = 0; i < STREAMED_REQUESTS; i++) {
      boolean isWrite = ThreadLocalRandom.current().nextBoolean();
      var call = isWrite ? writes : reads;
      var one = PipelineRequest.One.newBuilder();
      call.write(
          PipelineRequest.newBuilder()
              .addRequests(isWrite ? one.setPut(put(keys)) : one.setGet(get(keys)))
              .build());
      var _ = call.read();
    }
    for (var call : List.of(writes, reads)) {
      call.halfClose();
      var _ = call.read();
    }
  }

  private void putAndGet(KvGrpc.KvBlockingV2Stub node, List<byte[]> keys, int times)
      throws StatusException {
    for (int i = 0; i < times; i++) {
      var _ = node.put(put(keys));
      var _ = node.get(get(keys));
    }
  }

  private PutRequest put(List<byte[]> keys) {
    long id = identity.getRequestId() + 1;
    return PutRequest.newBuilder()
        .setKeyspace("default")
        .setKey(ByteString.copyFrom(Training.anyOf(keys)))
        .setValue(ByteString.copyFrom(Training.anyValue()))
        .setIdentity(
            identity
                .setRequestId(id)
                .setAcknowledgedBelow(id)
                .setIssuedAtMs(System.currentTimeMillis()))
        .build();
  }

  private static GetRequest get(List<byte[]> keys) {
    return GetRequest.newBuilder()
        .setKeyspace("default")
        .setKey(ByteString.copyFrom(Training.anyOf(keys)))
        .build();
  }

  void close() {
    channel.shutdownNow();
  }
}
