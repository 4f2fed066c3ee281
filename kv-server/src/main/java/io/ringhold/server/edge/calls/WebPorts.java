package io.ringhold.server.edge.calls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadEventLoop;
import io.quarkus.runtime.StartupEvent;
import io.ringhold.server.tls.Certificates;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/// Puts the HTTP and management ports of a node with certificates under the limits of
/// [Connections].
///
/// Quarkus has no hook for new connections, and its own limit refuses the newest one. So we add a
/// handler to its listening sockets.
@Singleton
class WebPorts {
  /// Room for a handshake and the longest request line, or for loading the console.
  private static final int BYTES_BEFORE_LOGIN = 64 * 1024;

  private static final int RETRY_MS = 20;

  private final Connections connections;

  WebPorts(Connections connections) {
    this.connections = connections;
  }

  void start(
      @Observes StartupEvent event,
      Optional<Certificates> certificates,
      Vertx vertx,
      @ConfigProperty(name = "quarkus.http.port") int http,
      @ConfigProperty(name = "quarkus.management.port") int management) {
    if (certificates.isPresent()) {
      var acceptor =
          (SingleThreadEventLoop) ((VertxInternal) vertx).getAcceptorEventLoopGroup().next();
      acceptor.execute(() -> limit(acceptor, http));
      acceptor.execute(() -> limit(acceptor, management));
    }
  }

  /// Retries until Quarkus has opened the port.
  private void limit(SingleThreadEventLoop acceptor, int port) {
    for (var sockets = acceptor.registeredChannelsIterator(); sockets.hasNext(); ) {
      if (sockets.next() instanceof ServerChannel socket
          && socket.localAddress() instanceof InetSocketAddress address
          && address.getPort() == port) {
        socket.pipeline().addFirst(new Counting());
        return;
      }
    }
    var _ = acceptor.schedule(() -> limit(acceptor, port), RETRY_MS, TimeUnit.MILLISECONDS);
  }

  private final class Counting extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      connections.opened((Channel) accepted, BYTES_BEFORE_LOGIN);
      context.fireChannelRead(accepted);
    }
  }
}
