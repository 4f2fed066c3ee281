package io.ringhold.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Chooses ports for a node, which must know its address before it starts.
final class FreePorts {
  // Below the ports that systems give to outgoing connections: one of those could take ours before
  // the node listens.
  private static final int FIRST = 10_000;
  private static final int LAST = 32_000;
  private static final int TRIES = 100;

  private FreePorts() {}

  /// Returns a free port P for which P+100, P+200 and P+300 are free too, as `kv local up` needs.
  static int base() {
    return ThreadLocalRandom.current()
        .ints(TRIES, FIRST, LAST)
        .filter(base -> IntStream.of(0, 100, 200, 300).allMatch(above -> isFree(base + above)))
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                "no node was started: found no free port from %d to %d. Check that tests may listen on localhost"
                    .formatted(FIRST, LAST)));
  }

  private static boolean isFree(int port) {
    try {
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
