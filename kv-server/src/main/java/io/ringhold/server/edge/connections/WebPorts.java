package io.ringhold.server.edge.connections;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SingleThreadEventLoop;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.ringhold.server.tls.Certificates;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/// Puts the HTTP and management ports of a node with certificates under the limits of
/// [ConnectionLimiter], and gives them renewed certificates.
///
/// Quarkus has no hook for new connections, and its own limit refuses the newest one. So we add a
/// handler to its listening sockets.
@Singleton
class WebPorts {
  /// The most bytes at once before a login: a TLS handshake and the longest URL, or the console.
  private static final int BYTES_BEFORE_LOGIN = 64 * 1024;

  /// The name under which `WebTls` gives Quarkus the certificates.
  private static final String TLS = "node";

  private final ConnectionLimiter connections;
  private final Event<CertificateUpdatedEvent> updates;
  private final VertxInternal vertx;
  private final SingleThreadEventLoop acceptor;
  private final List<AcceptThrottle> throttles = new ArrayList<>();

  WebPorts(ConnectionLimiter connections, Event<CertificateUpdatedEvent> updates, Vertx vertx) {
    this.updates = updates;
    this.connections = connections;
    this.vertx = (VertxInternal) vertx;
    acceptor = ListeningSockets.acceptor(vertx);
  }

  void start(
      @Observes StartupEvent event,
      Optional<Certificates> certificates,
      TlsConfigurationRegistry registry,
      @ConfigProperty(name = "quarkus.http.port") int http,
      @ConfigProperty(name = "quarkus.management.port") int management) {
    if (certificates.isPresent()) {
      ListeningSockets.whenOpen(vertx, http, this::limit);
      ListeningSockets.whenOpen(vertx, management, this::limit);
      certificates.get().onChange(() -> reload(registry.get(TLS).orElseThrow()));
    }
  }

  private void limit(Channel socket) {
    socket.pipeline().addFirst(new Counting());
    throttles.add(AcceptThrottle.addTo(socket));
  }

  /// Loads renewed certificates. Vert.x 4.5 drops connections that it accepts meanwhile, so
  /// accepting is paused, and new connections wait in the kernel's backlog.
  private void reload(TlsConfiguration tls) {
    acceptor.submit(() -> accept(false)).awaitUninterruptibly();
    try {
      // Connections that are accepted already still get the old certificate.
      vertx.getEventLoopGroup().forEach(loop -> loop.submit(() -> {}).awaitUninterruptibly());
      if (tls.reload()) {
        updates.fire(new CertificateUpdatedEvent(TLS, tls));
      }
    } finally {
      acceptor.execute(() -> accept(true));
    }
  }

  private void accept(boolean accepts) {
    throttles.forEach(throttle -> throttle.setPaused(!accepts));
  }

  private final class Counting extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      connections.opened((Channel) accepted, BYTES_BEFORE_LOGIN);
      context.fireChannelRead(accepted);
    }
  }
}
