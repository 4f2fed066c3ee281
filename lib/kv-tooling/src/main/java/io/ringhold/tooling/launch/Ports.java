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
/// It picks them below the ephemeral range instead of binding port 0. In that range an outgoing
/// connection can take the port of a killed node, or a peer that tries to reach the node again can
/// end up connected to itself.
public final class Ports {
  private static final int FIRST = 12_000;
  private static final int LAST = 32_000;

  /// The ports handed out so far, which look free until their node starts but must not be reused.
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

  /// Returns a base port for a `kv local` cluster of this many nodes: base + i is free for each
  /// node, and so are the ports 100, 200 and 300 above.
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
