package io.ringhold.server.edge.connections;

import io.netty.channel.Channel;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadEventLoop;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Finds the sockets on which Quarkus listens, because it has no hook for new connections.
public final class ListeningSockets {
  private static final int RETRY_MS = 20;

  private ListeningSockets() {}

  static SingleThreadEventLoop acceptor(Vertx vertx) {
    return (SingleThreadEventLoop) ((VertxInternal) vertx).getAcceptorEventLoopGroup().next();
  }

  /// @param use runs on the thread that accepts connections, once Quarkus has opened the port
  public static void whenOpen(Vertx vertx, int port, Consumer<Channel> use) {
    SingleThreadEventLoop acceptor = acceptor(vertx);
    acceptor.execute(() -> find(acceptor, port, use));
  }

  private static void find(SingleThreadEventLoop acceptor, int port, Consumer<Channel> use) {
    for (var sockets = acceptor.registeredChannelsIterator(); sockets.hasNext(); ) {
      if (sockets.next() instanceof ServerChannel socket
          && socket.localAddress() instanceof InetSocketAddress address
          && address.getPort() == port) {
        use.accept(socket);
        return;
      }
    }
    var _ = acceptor.schedule(() -> find(acceptor, port, use), RETRY_MS, TimeUnit.MILLISECONDS);
  }
}
