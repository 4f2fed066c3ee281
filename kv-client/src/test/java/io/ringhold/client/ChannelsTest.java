package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannelBuilder;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.KvGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ChannelsTest {
  @Test
  void aSlowHandshakeOutlivesTheAttemptThatBeganIt() throws Exception {
    assertThat(connectionsForTwoAttempts(Duration.ZERO)).isEqualTo(2);
    assertThat(connectionsForTwoAttempts(Duration.ofHours(1))).isOne();
  }

  private static int connectionsForTwoAttempts(Duration connectTimeout) throws IOException {
    var made = new AtomicInteger();
    Duration timeout = Duration.ofMillis(300);
    try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        var channels =
            new Channels(
                address -> {
                  made.incrementAndGet();
                  return ManagedChannelBuilder.forTarget(address).usePlaintext().disableRetry();
                },
                new Epochs(),
                timeout,
                connectTimeout)) {
      var target = new Target("127.0.0.1:" + silent.getLocalPort(), false);
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() ->
                channels.call(
                    target,
                    KvGrpc.getClusterMapMethod(),
                    ClusterMapRequest.getDefaultInstance(),
                    timeout))
            .isInstanceOfSatisfying(
                FailedException.class,
                e -> assertThat(e.failure().reason()).isEqualTo("UNREACHABLE"));
      }
    }
    return made.get();
  }
}
