package io.ringhold.tooling.launch;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Finds ports that nobody listens on.
///
/// Not by binding port 0: the system takes those from the range of outgoing connections, where the
/// port of a killed node is soon somebody else's, or a peer that tries to reach the node again ends
/// up connected to itself. These lie below that range.
public final class Ports {
  private static final int FIRST = 12_000;
  private static final int LAST = 32_000;

  /// Nobody listens on a port before its node has started, so another node could get it as well.
  private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

  private Ports() {}

  public static List<Integer> free(int count) throws IOException {
    var ports = new ArrayList<Integer>();
    while (ports.size() < count) {
      ports.add(any());
    }
    return List.copyOf(ports);
  }

  public static int any() throws IOException {
    return find(0);
  }

  /// A base from which on the ports of a `kv local` cluster of this many nodes are free: base + i,
  /// and 100, 200 and 300 above.
  public static int base(int nodes) throws IOException {
    return find(IntStream.range(0, 4 * nodes).map(i -> i % nodes + i / nodes * 100).toArray());
  }

  private static int find(int... offsets) throws IOException {
    for (int attempt = 0; attempt < LAST - FIRST; attempt++) {
      int base = ThreadLocalRandom.current().nextInt(FIRST, LAST);
      if (IntStream.of(offsets).allMatch(offset -> take(base + offset))) {
        return base;
      }
    }
    throw new IOException("no free ports were found");
  }

  private static boolean take(int port) {
    if (!GIVEN.add(port)) {
      return false;
    }
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
