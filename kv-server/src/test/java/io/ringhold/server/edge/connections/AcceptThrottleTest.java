package io.ringhold.server.edge.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AcceptThrottleTest {
  private final EmbeddedChannel socket = new EmbeddedChannel();
  private final AcceptThrottle throttle = AcceptThrottle.addTo(socket);

  private List<EmbeddedChannel> accept(int count) {
    var connections = Stream.generate(EmbeddedChannel::new).limit(count).toList();
    connections.forEach(socket::writeInbound);
    return connections;
  }

  private void setUp(EmbeddedChannel connection) {
    connection.runPendingTasks();
    socket.runPendingTasks();
  }

  private boolean accepts() {
    return socket.config().isAutoRead();
  }

  @Test
  void acceptingStopsWhileTooManyConnectionsWaitForTheirEventLoop() {
    var waiting = accept(AcceptThrottle.PENDING_MAX - 1);
    assertThat(accepts()).isTrue();
    accept(1);
    assertThat(accepts()).isFalse();
    setUp(waiting.getFirst());
    assertThat(accepts()).isTrue();
  }

  @Test
  void connectionsThatWereClosedAtOnceAreNotCounted() {
    for (int i = 0; i < AcceptThrottle.PENDING_MAX; i++) {
      var closed = new EmbeddedChannel();
      closed.close().syncUninterruptibly();
      socket.writeInbound(closed);
    }
    assertThat(accepts()).isTrue();
  }

  @Test
  void aPauseAndTheLimitDoNotEndEachOther() {
    var waiting = accept(AcceptThrottle.PENDING_MAX);
    throttle.setPaused(true);
    throttle.setPaused(false);
    assertThat(accepts()).isFalse();

    throttle.setPaused(true);
    waiting.forEach(this::setUp);
    assertThat(accepts()).isFalse();
    throttle.setPaused(false);
    assertThat(accepts()).isTrue();
  }
}
