package io.ringhold.server.raft.ratis;

import java.io.IOException;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/// Resets the Ratis connection to a peer, which carries the log entries and votes of all shards.
public final class RaftConnections {
  private RaftConnections() {}

  /// Closes the connection to a peer and opens a new one, in the background.
  public static void renew(RaftServer server, String peerId) {
    Thread.ofPlatform()
        .daemon()
        .name("reconnect-" + peerId)
        .start(() -> {
          // Ratis gives calls that are under way 3 s to end, and an interrupted thread does not
          // wait. They are sent again.
          Thread.currentThread().interrupt();
          server
              .getServerRpc()
              .handleException(
                  RaftPeerId.valueOf(peerId), new IOException("the peer was silent"), true);
        });
  }
}
