package io.ringhold.server.edge.connections;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import jakarta.inject.Singleton;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Limits the connections to the gRPC, HTTP and management ports of a node with certificates.
///
/// A new connection is never refused: whoever held all connections could then keep everybody out,
/// also the other nodes. Instead, whoever has the most connections loses the least recently used
/// one. Connections without a login are counted separately, by their network address.
@Singleton
public class ConnectionLimiter {
  private static final int WITHOUT_LOGIN_MAX = 1_000;
  private static final int HEAP_BYTES_PER_CONNECTION = 256 * 1024;

  private final Pool withoutLogin;
  private final Pool loggedIn;

  /// Identifies a connection by both ends, as a client can use one port for several addresses.
  private record Ends(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
    static Ends of(Channel channel) {
      return new Ends(channel.localAddress(), channel.remoteAddress());
    }
  }

  /// @param owner the user of the connection, or its network address before the login
  private record Owned(Ends ends, String owner, PreLoginThrottle throttle) {}

  ConnectionLimiter(MeterRegistry registry) {
    withoutLogin = new Pool(WITHOUT_LOGIN_MAX, "no", registry);
    loggedIn =
        new Pool(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONNECTION, "yes", registry);
  }

  synchronized void opened(Channel channel, int bytesBeforeLogin) {
    Ends ends = Ends.of(channel);
    PreLoginThrottle throttle = new PreLoginThrottle(channel, bytesBeforeLogin);
    String address =
        ends.remote() instanceof InetSocketAddress remote ? remote.getHostString() : "";
    withoutLogin.add(new Owned(ends, address, throttle));
    channel.closeFuture().addListener(_ -> closed(ends, throttle));
  }

  private synchronized void closed(Ends ends, PreLoginThrottle throttle) {
    for (Pool pool : List.of(withoutLogin, loggedIn)) {
      if (pool.open.get(ends) instanceof Owned known && known.throttle().equals(throttle)) {
        pool.remove(known);
      }
    }
  }

  /// Marks the connection of `call` as just used. Its first call also logs it in, as `user`'s.
  public void used(Attributes call, String user) {
    used(
        new Ends(
            call.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
        user);
  }

  public void used(Channel channel, String user) {
    used(Ends.of(channel), user);
  }

  private void used(Ends ends, String user) {
    Owned known = loggedIn.open.get(ends);
    if (known == null) {
      logIn(ends, user);
    } else {
      known.throttle().used();
    }
  }

  private synchronized void logIn(Ends ends, String user) {
    Owned before = withoutLogin.open.get(ends);
    if (before != null) {
      withoutLogin.remove(before);
      before.throttle().used();
      loggedIn.add(new Owned(ends, user, before.throttle()));
    }
  }

  private static final class Pool {
    final Map<Ends, Owned> open = new ConcurrentHashMap<>();
    private final EvictionQueue<Owned> queue =
        new EvictionQueue<>(one -> one.throttle().usedAtNanos());
    private final long limit;
    private final Counter evicted;

    Pool(long limit, String login, MeterRegistry registry) {
      this.limit = limit;
      Gauge.builder("ringhold.connections", open::size)
          .tag("login", login)
          .description("Open TLS connections to the gRPC, HTTP and management ports.")
          .register(registry);
      evicted =
          Counter.builder("ringhold.connections.evicted")
              .tag("login", login)
              .description("Connections that were closed to make room for new ones.")
              .register(registry);
    }

    void add(Owned added) {
      // If these ends are still listed, they belong to an earlier connection whose close has not
      // been reported yet.
      if (open.get(added.ends()) instanceof Owned closed) {
        remove(closed);
      }
      if (open.size() >= limit) {
        Owned oldest = queue.next();
        remove(oldest);
        oldest.throttle().close();
        evicted.increment();
      }
      open.put(added.ends(), added);
      queue.add(added, added.owner());
    }

    void remove(Owned removed) {
      open.remove(removed.ends());
      queue.remove(removed);
    }
  }
}
