package io.ringhold.server.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Ports that stay free while their node is stopped: a Raft server that cannot bind ends the
/// process. Outgoing connections get higher ones, and this JVM is given none twice.
public final class FreePorts {
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(10_000, 18_000));

  private static final AtomicInteger NEXT_APART =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(32_400, 32_700));

  private FreePorts() {}

  static int next() {
    return next(NEXT);
  }

  /// Above the ports of the Raft tests and the real servers, which run in other JVMs meanwhile.
  public static int nextApart() {
    return next(NEXT_APART);
  }

  private static int next(AtomicInteger candidates) {
    while (true) {
      int port = candidates.getAndIncrement();
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (IOException _) {
        // Taken: another one.
      }
    }
  }
}
