package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingChannelBuilder2;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.KvGrpc;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ChannelPoolTest {
  @Test
  void aSlowHandshakeOutlivesTheAttemptThatBeganIt() throws Exception {
    try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      Supplier<ManagedChannelBuilder<?>> slow =
          () ->
              ManagedChannelBuilder.forAddress("127.0.0.1", silent.getLocalPort())
                  .usePlaintext()
                  .disableRetry();
      assertThat(connectionsForTwoAttempts(slow, Duration.ZERO)).isEqualTo(2);
      assertThat(connectionsForTwoAttempts(slow, Duration.ofHours(1))).isOne();
    }
  }

  @Test
  void aChannelThatStaysReadyAndSendsNothingIsReplacedWhenItsTimeIsUp() {
    assertThat(connectionsForTwoAttempts(EverReady::builder, Duration.ZERO)).isEqualTo(2);
    assertThat(connectionsForTwoAttempts(EverReady::builder, Duration.ofHours(1))).isOne();
  }

  private static int connectionsForTwoAttempts(
      Supplier<ManagedChannelBuilder<?>> connecting, Duration connectTimeout) {
    var made = new AtomicInteger();
    Duration timeout = Duration.ofMillis(300);
    try (var channels =
        new ChannelPool(
            _ -> {
              made.incrementAndGet();
              return connecting.get();
            },
            List.of(),
            new EpochInterceptor(),
            TracePropagator.NONE,
            timeout,
            connectTimeout)) {
      var target = new RpcTarget("node:1", false);
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() ->
                channels.call(
                    target,
                    KvGrpc.getClusterMapMethod(),
                    ClusterMapRequest.getDefaultInstance(),
                    timeout))
            .isInstanceOfSatisfying(
                AttemptException.class,
                e -> assertThat(e.failure().reason()).isEqualTo("UNREACHABLE"));
      }
    }
    return made.get();
  }

  /// Calls itself ready, but has no server behind it.
  private static final class EverReady extends ManagedChannel {
    private final ManagedChannel nowhere = FakeCluster.connecting("nowhere:1").build();

    static ManagedChannelBuilder<?> builder() {
      final class Builder extends ForwardingChannelBuilder2<Builder> {
        @Override
        protected ManagedChannelBuilder<?> delegate() {
          throw new UnsupportedOperationException();
        }

        @Override
        public ManagedChannel build() {
          return new EverReady();
        }
      }
      return new Builder();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
      return ConnectivityState.READY;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return nowhere.newCall(method, options);
    }

    @Override
    public String authority() {
      return nowhere.authority();
    }

    @Override
    public ManagedChannel shutdown() {
      return nowhere.shutdown();
    }

    @Override
    public ManagedChannel shutdownNow() {
      return nowhere.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
      return nowhere.isShutdown();
    }

    @Override
    public boolean isTerminated() {
      return nowhere.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
      return nowhere.awaitTermination(timeout, unit);
    }
  }
}
