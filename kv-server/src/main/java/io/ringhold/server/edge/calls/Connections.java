package io.ringhold.server.edge.calls;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import jakarta.inject.Singleton;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Limits the connections to the gRPC port of a node with certificates.
///
/// A new connection is never refused: whoever held all connections could then keep everybody out,
/// also the other nodes. The one that was not used for the longest time is closed instead.
/// Connections without a login are counted separately, so they only push out each other.
@Singleton
class Connections {
  private static final int WITHOUT_LOGIN_MAX = 1_000;
  private static final int HEAP_BYTES_PER_CONNECTION = 256 * 1024;

  private final Pool withoutLogin;
  private final Pool loggedIn;

  /// Both ends: a client can use one port for several addresses of this node.
  private record Ends(@Nullable SocketAddress local, @Nullable SocketAddress remote) {}

  Connections(MeterRegistry registry) {
    withoutLogin = new Pool(WITHOUT_LOGIN_MAX, "no", registry);
    loggedIn =
        new Pool(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONNECTION, "yes", registry);
  }

  synchronized void opened(Channel channel) {
    Ends ends = new Ends(channel.localAddress(), channel.remoteAddress());
    Connection connection = new Connection(channel);
    withoutLogin.add(ends, connection);
    channel.closeFuture().addListener(_ -> closed(ends, connection));
  }

  private synchronized void closed(Ends ends, Connection connection) {
    withoutLogin.open.remove(ends, connection);
    loggedIn.open.remove(ends, connection);
  }

  /// A known caller makes a call.
  void used(Attributes call) {
    Ends ends =
        new Ends(
            call.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    Connection connection = loggedIn.open.get(ends);
    if (connection == null) {
      logIn(ends);
    } else {
      connection.used();
    }
  }

  private synchronized void logIn(Ends ends) {
    Connection connection = withoutLogin.open.remove(ends);
    if (connection != null) {
      connection.used();
      loggedIn.add(ends, connection);
    }
  }

  private static final class Pool {
    final Map<Ends, Connection> open = new ConcurrentHashMap<>();
    private final long limit;
    private final Counter evicted;

    Pool(long limit, String login, MeterRegistry registry) {
      this.limit = limit;
      Gauge.builder("ringhold.connections", open::size)
          .tag("login", login)
          .description("Open TLS connections to the gRPC port.")
          .register(registry);
      evicted =
          Counter.builder("ringhold.connections.evicted")
              .tag("login", login)
              .description("Connections that were closed to make room for new ones.")
              .register(registry);
    }

    void add(Ends ends, Connection connection) {
      if (open.size() >= limit) {
        var oldest =
            Collections.min(
                open.entrySet(), Comparator.comparingLong(entry -> entry.getValue().usedAtNanos()));
        open.remove(oldest.getKey());
        oldest.getValue().close();
        evicted.increment();
      }
      open.put(ends, connection);
    }
  }
}
