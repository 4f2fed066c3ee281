package io.ringhold.server.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A network between nodes in one JVM: every directed pair has a TCP forwarder of its own, which
/// can be cut.
///
/// Its threads are those of the operating system. Virtual ones would wait while the nodes' own work
/// on files holds all carriers, and every leader would lose its followers at once.
public final class Firewall implements AutoCloseable {
  private record Link(String from, String to) {}

  private final Map<Link, Forwarder> forwarders = new ConcurrentHashMap<>();
  private final Set<Link> cut = ConcurrentHashMap.newKeySet();
  private volatile boolean silent;
  private volatile @Nullable String unanswered;
  private final Map<String, Pattern> censored = new ConcurrentHashMap<>();

  /// Where `from` reaches the port that `to` listens on.
  String address(String from, String to, int port) {
    Link link = new Link(from, to);
    return "127.0.0.1:" + forwarders.computeIfAbsent(link, l -> new Forwarder(l, port)).port();
  }

  boolean passes(String from, String to) {
    return !silent && !cut.contains(new Link(from, to)) && !cut.contains(new Link(to, from));
  }

  /// The sockets of the connections from one node to another that are open now.
  public List<Socket> sockets(String from, String to) {
    return List.copyOf(Objects.requireNonNull(forwarders.get(new Link(from, to))).open);
  }

  /// Cuts a node off from all others, both ways.
  public void isolate(String node) {
    for (Map.Entry<Link, Forwarder> entry : forwarders.entrySet()) {
      if (entry.getKey().from().equals(node) || entry.getKey().to().equals(node)) {
        cut.add(entry.getKey());
        entry.getValue().drop();
      }
    }
  }

  /// The connections from one node to another that are open now stay open, and nothing comes
  /// through them any more; new ones are fine. As when a middlebox has forgotten them.
  void freeze(String from, String to) {
    for (Map.Entry<Link, Forwarder> entry : forwarders.entrySet()) {
      if (entry.getKey().equals(new Link(from, to))) {
        entry.getValue().freeze();
      }
    }
  }

  /// Nothing comes through any more, and nobody is told. Connections that are open now or made
  /// meanwhile are of no use after the network has healed either, as those are that TCP repeats
  /// nothing on for a long time.
  public void silence() {
    silent = true;
    forwarders.values().forEach(Forwarder::freeze);
  }

  /// Nothing comes back any more through a connection that has passed on this text. Heartbeats have
  /// connections of their own, so the leader stays.
  void loseAnswersTo(String text) {
    unanswered = text;
  }

  /// The connections that lose answers break. New ones are fine.
  void breakUnanswered() {
    unanswered = null;
    forwarders.values().forEach(forwarder -> forwarder.drop(forwarder.lossy));
  }

  /// A connection to the node breaks instead of passing on such bytes.
  void censor(String to, Pattern bytes) {
    censored.put(to, bytes);
  }

  /// All connections break. New ones are fine.
  public void breakConnections() {
    forwarders.values().forEach(Forwarder::drop);
  }

  void heal() {
    silent = false;
    censored.clear();
    cut.clear();
  }

  /// Two nodes reach each other again; what else is cut stays so.
  void heal(String one, String other) {
    cut.removeAll(Set.of(new Link(one, other), new Link(other, one)));
  }

  @Override
  public void close() {
    forwarders.values().forEach(Forwarder::close);
  }

  private final class Forwarder {
    private final Link link;
    private final int target;
    private final ServerSocket server;
    private final List<Socket> open = new CopyOnWriteArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Set<Socket> frozen = ConcurrentHashMap.newKeySet();
    private final Set<Socket> lossy = ConcurrentHashMap.newKeySet();

    Forwarder(Link link, int target) {
      this.link = link;
      this.target = target;
      try {
        this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      Thread.ofPlatform().daemon().start(this::accept);
    }

    int port() {
      return server.getLocalPort();
    }

    private void accept() {
      while (!server.isClosed()) {
        try {
          Socket near = server.accept();
          if (cut.contains(link)) {
            near.close();
          } else if (silent) {
            open.add(near);
          } else {
            connect(near);
          }
        } catch (IOException _) {
          // The target is down or we are closing; the caller tries again.
        }
      }
    }

    /// A node that is down refuses; a connection that stayed open without an other end would look
    /// like a wedged one.
    private void connect(Socket near) throws IOException {
      Socket far;
      try {
        far = new Socket(InetAddress.getLoopbackAddress(), target);
      } catch (IOException e) {
        near.close();
        throw e;
      }
      // Else a small message may wait 40 ms for the acknowledgement of the one before.
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
      open.add(near);
      open.add(far);
      if (cut.contains(link)) {
        // Cut while it was being made.
        near.close();
        far.close();
      }
      Thread.ofPlatform().daemon().start(() -> pump(near, far));
      Thread.ofPlatform().daemon().start(() -> pump(far, near));
    }

    private void pump(Socket from, Socket to) {
      try (from;
          to) {
        byte[] piece = new byte[8192];
        for (int n = from.getInputStream().read(piece);
            n >= 0 && !frozen.contains(from);
            n = from.getInputStream().read(piece)) {
          if (censored.get(link.to()) instanceof Pattern bytes
              && bytes.matcher(new String(piece, 0, n, StandardCharsets.ISO_8859_1)).find()) {
            return;
          }
          if (unanswered instanceof String text
              && new String(piece, 0, n, StandardCharsets.ISO_8859_1).contains(text)) {
            frozen.add(to);
            lossy.addAll(List.of(from, to));
          }
          to.getOutputStream().write(piece, 0, n);
        }
        if (frozen.contains(from)) {
          closed.await();
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } catch (IOException _) {
        // One side has gone: so does the other.
      } finally {
        open.remove(from);
        open.remove(to);
      }
    }

    void freeze() {
      frozen.addAll(open);
    }

    void drop() {
      drop(open);
    }

    void drop(Collection<Socket> sockets) {
      for (Socket socket : sockets) {
        try {
          socket.close();
        } catch (IOException _) {
          // Gone already.
        }
      }
    }

    void close() {
      closed.countDown();
      drop();
      try {
        server.close();
      } catch (IOException _) {
        // Gone already.
      }
    }
  }
}
