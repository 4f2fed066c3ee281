package io.ringhold.server.edge.connections;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Netty handler that stops a listening socket from accepting faster than the event loops set up
/// the new connections. Further connections wait in the kernel's backlog.
///
/// Accepting is much cheaper than building a connection's pipeline. Without this handler, a flood
/// would hold any number of sockets, and queue its work ahead of the answers to other clients. It
/// does not wait for handshakes, as idle connections could then block the port.
///
/// Its methods must run on the thread that accepts connections.
final class AcceptThrottle extends ChannelInboundHandlerAdapter {
  static final int PENDING_MAX = 64;

  private final Channel socket;

  /// The connections that were accepted and still wait for their event loop.
  private int pending;

  private boolean isPaused;

  private AcceptThrottle(Channel socket) {
    this.socket = socket;
  }

  static AcceptThrottle addTo(Channel socket) {
    var throttle = new AcceptThrottle(socket);
    socket.pipeline().addFirst(throttle);
    return throttle;
  }

  /// Pauses or resumes the socket. While paused, it accepts no connection at all.
  void setPaused(boolean isPaused) {
    this.isPaused = isPaused;
    update();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    // The next handler gives the connection an event loop, or closes it if there is none.
    context.fireChannelRead(accepted);
    if (accepted instanceof Channel connection && connection.isOpen()) {
      // An event loop runs its tasks in order, so this one follows the connection's setup.
      connection.eventLoop().execute(() -> context.executor().execute(() -> count(-1)));
      count(1);
    }
  }

  private void count(int change) {
    pending += change;
    update();
  }

  private void update() {
    socket.config().setAutoRead(!isPaused && pending < PENDING_MAX);
  }
}
