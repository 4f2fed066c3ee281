package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.KvGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The client shuts a channel down while other threads may be starting calls on it. Such a call
/// must count as unsent, or a write would be in doubt although it never left.
@Tag("slow")
class SendTrackerTest {
  private static final Duration AMPLE = Duration.ofMinutes(1);

  @Test
  void aCallThatMeetsTheShutdownOfARealConnectionIsUnsent() throws IOException {
    try (var cluster = new FakeCluster()) {
      var server =
          NettyServerBuilder.forAddress(
                  new InetSocketAddress("127.0.0.1", 0), InsecureServerCredentials.create())
              .addService(cluster.node("a"))
              .build()
              .start();
      String address = "127.0.0.1:" + server.getPort();
      try {
        assertUnsentAtShutdown(KvClient.channels(KvClientOptions.to(address)).apply(address));
      } finally {
        server.shutdownNow();
      }
    }
  }

  @Test
  void aFakeConnectionBehavesLikeARealOne() throws IOException {
    try (var cluster = new FakeCluster()) {
      assertUnsentAtShutdown(FakeCluster.connecting(cluster.node("a").address()));
    }
  }

  /// gRPC leaves a shutdown to another thread if that is at work in the channel. The call may then
  /// succeed, and is repeated on a new channel.
  private static void assertUnsentAtShutdown(ManagedChannelBuilder<?> channels) {
    for (int run = 0; run < 100; run++) {
      ManagedChannel channel = channels.build();
      var answered = new SendTracker();
      askForMap(channel, answered.options(AMPLE));
      assertThat(answered.sent()).isTrue();

      var late = new SendTracker();
      try {
        askForMap(channel, late.options(AMPLE).withStreamTracerFactory(shuttingDown(channel)));
      } catch (StatusRuntimeException e) {
        assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(late.sent()).isFalse();
        return;
      }
    }
    fail("no call has met the shutdown");
  }

  private static ClientStreamTracer.Factory shuttingDown(ManagedChannel channel) {
    var tracer =
        new ClientStreamTracer() {
          // gRPC calls this after it has chosen the connection, and before it uses it.
          @Override
          public void streamCreated(Attributes connection, Metadata headers) {
            channel.shutdown();
          }
        };
    return new ClientStreamTracer.Factory() {
      @Override
      public ClientStreamTracer newClientStreamTracer(
          ClientStreamTracer.StreamInfo info, Metadata headers) {
        return tracer;
      }
    };
  }

  private static void askForMap(ManagedChannel channel, CallOptions options) {
    var _ =
        ClientCalls.blockingUnaryCall(
            channel, KvGrpc.getClusterMapMethod(), options, ClusterMapRequest.getDefaultInstance());
  }
}
