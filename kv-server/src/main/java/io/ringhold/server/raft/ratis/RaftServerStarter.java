package io.ringhold.server.raft.ratis;

import io.ringhold.server.failure.Causes;
import java.io.IOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ExitUtils;

/// Starts Ratis' server, and throws if it cannot bind its port. Ratis would call System.exit, which
/// never returns here, because the node's shutdown waits for the thread that starts the server.
public final class RaftServerStarter {
  private RaftServerStarter() {}

  public static void start(RaftServer server, String host, int port) throws IOException {
    ExitUtils.disableSystemExit();
    try {
      server.start();
    } catch (ExitUtils.ExitException e) {
      throw new IOException(
          "cannot listen on %s:%d (ringhold.raft-port): %s. Stop the program that does, or set another port"
              .formatted(host, port, Causes.message(e)),
          e);
    }
  }
}
