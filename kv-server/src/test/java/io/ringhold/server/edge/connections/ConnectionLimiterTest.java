package io.ringhold.server.edge.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionLimiterTest {
  private final ConnectionLimiter connections = new ConnectionLimiter(new SimpleMeterRegistry());
  private int ports;

  private EmbeddedChannel open(String host) {
    SocketAddress remote = InetSocketAddress.createUnresolved(host, ++ports);
    EmbeddedChannel channel =
        new EmbeddedChannel() {
          @Override
          protected SocketAddress remoteAddress0() {
            return remote;
          }
        };
    channel.freezeTime();
    connections.opened(channel, GrpcServerTls.BYTES_BEFORE_LOGIN);
    return channel;
  }

  private void logIn(EmbeddedChannel channel) {
    connections.used(channel, "alice");
  }

  @Test
  void whoeverOpensTooManyLosesOnlyItsOwn() {
    EmbeddedChannel newcomer = open("a");
    EmbeddedChannel user = open("b");
    logIn(user);

    var flood = Stream.generate(() -> open("b")).limit(1_500).toList();

    assertThat(flood).filteredOn(EmbeddedChannel::isOpen).hasSize(999).contains(flood.getLast());
    assertThat(newcomer.isOpen()).isTrue();
    assertThat(user.isOpen()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aConnectionThatSendsMuchGoesOnOnlyAfterALogin(boolean logsIn) {
    EmbeddedChannel channel = open("a");
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[GrpcServerTls.BYTES_BEFORE_LOGIN + 1]));
    assertThat(channel.config().isAutoRead()).isFalse();

    if (logsIn) {
      logIn(channel);
    }
    channel.advanceTimeBy(PreLoginThrottle.CLOSE_AFTER_SECONDS, TimeUnit.SECONDS);
    channel.runPendingTasks();

    assertThat(channel.isOpen()).isEqualTo(logsIn);
    assertThat(channel.config().isAutoRead()).isEqualTo(logsIn);
  }
}
