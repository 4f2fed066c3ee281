package io.ringhold.server.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Ports that stay free while their node is stopped: a Raft server that cannot bind ends the
/// process. Outgoing connections get higher ones, and this JVM is given none twice.
final class FreePorts {
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(10_000, 18_000));

  private FreePorts() {}

  static int next() {
    while (true) {
      int port = NEXT.getAndIncrement();
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (IOException _) {
        // Taken: another one.
      }
    }
  }
}
