package io.ringhold.server.raft.ratis;

import io.ringhold.server.failure.Causes;
import java.io.IOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ExitUtils;

/// Starts Ratis' server, and throws if another program has taken its port since the node checked
/// it. Ratis would call System.exit and deadlock, because the node's shutdown waits for this
/// thread.
public final class RaftServerStarter {
  static {
    // The switch applies to the whole process. Its first use installs a handler for uncaught
    // exceptions that logs "Terminating" although nothing ends, so the earlier handler is put back.
    Thread.UncaughtExceptionHandler earlier = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit();
    Thread.setDefaultUncaughtExceptionHandler(earlier);
  }

  private RaftServerStarter() {}

  public static void start(RaftServer server, String host, int port) throws IOException {
    try {
      server.start();
    } catch (ExitUtils.ExitException e) {
      throw new IOException(
          "cannot listen on %s:%d (ringhold.raft-port): %s. Stop the program that uses this port, or set another one"
              .formatted(host, port, Causes.message(e)),
          e);
    }
  }
}
