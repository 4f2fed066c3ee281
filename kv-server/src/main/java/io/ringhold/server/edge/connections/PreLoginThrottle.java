package io.ringhold.server.edge.connections;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;

/// Netty handler that limits a client connection until it authenticates, and records its last use.
/// It is the first handler of its channel, so it sees the bytes before TLS and HTTP do.
///
/// Until a call on it has logged in, it may send only a few bytes. That ends every flood of frames
/// alike, whatever the frames are.
final class PreLoginThrottle extends ChannelDuplexHandler {
  static final int BYTES_PER_SECOND = 4 * 1024;

  /// How long a client that has sent too much before its login may stay connected without a login.
  static final int CLOSE_AFTER_SECONDS = 2;

  private final Channel channel;
  private final int bytesAtOnce;
  private volatile boolean isLoggedIn;
  private volatile long usedAtNanos = System.nanoTime();
  private long readAtNanos = System.nanoTime();
  private long unpaidBytes;
  private boolean isPaused;

  /// @param bytesAtOnce how much the client may send in one burst before the login
  PreLoginThrottle(Channel channel, int bytesAtOnce) {
    this.bytesAtOnce = bytesAtOnce;
    this.channel = channel;
    channel.pipeline().addFirst(this);
  }

  long usedAtNanos() {
    return usedAtNanos;
  }

  void used() {
    usedAtNanos = System.nanoTime();
    if (!isLoggedIn) {
      isLoggedIn = true;
      channel.eventLoop().execute(this::resume);
    }
  }

  /// Closes the socket directly, because closing through gRPC would wait for the open calls.
  void close() {
    ChannelHandlerContext context = channel.pipeline().context(this);
    if (context != null) {
      var _ = context.close();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!isLoggedIn && message instanceof ByteBuf bytes) {
      long now = System.nanoTime();
      long paid = TimeUnit.NANOSECONDS.toMillis(now - readAtNanos) * BYTES_PER_SECOND / 1_000;
      readAtNanos = now;
      unpaidBytes = Math.max(0, unpaidBytes - paid) + bytes.readableBytes();
      if (unpaidBytes > bytesAtOnce && !isPaused) {
        pause();
      }
    }
    context.fireChannelRead(message);
  }

  /// Drops read requests while paused, as Netty's decoders make them even with auto-read off.
  @Override
  public void read(ChannelHandlerContext context) {
    if (!isPaused) {
      context.read();
    }
  }

  private void pause() {
    isPaused = true;
    channel.config().setAutoRead(false);
    var _ =
        channel
            .eventLoop()
            .schedule(this::closeUnlessLoggedIn, CLOSE_AFTER_SECONDS, TimeUnit.SECONDS);
  }

  private void closeUnlessLoggedIn() {
    if (!isLoggedIn) {
      close();
    }
  }

  private void resume() {
    if (isPaused) { // otherwise it may be Vert.x that has stopped reading
      isPaused = false;
      channel.config().setAutoRead(true);
    }
  }
}
