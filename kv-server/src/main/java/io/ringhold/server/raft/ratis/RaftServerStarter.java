package io.ringhold.server.raft.ratis;

import io.ringhold.server.failure.Causes;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ExitUtils;

/// Starts Ratis' server, and throws if another program took its port after `PortCheck` found it
/// free. Ratis would call System.exit and deadlock, because the node's shutdown waits for this
/// thread.
public final class RaftServerStarter {
  private static final Logger LOG = System.getLogger(RaftServerStarter.class.getName());

  static {
    // disableSystemExit affects the whole process. It also installs Ratis' handler for uncaught
    // exceptions, which logs "Terminating" although the process goes on, so that is replaced.
    ExitUtils.disableSystemExit();
    Thread.setDefaultUncaughtExceptionHandler(RaftServerStarter::logUncaught);
  }

  private RaftServerStarter() {}

  public static void start(RaftServer server, String host, int port) throws IOException {
    try {
      server.start();
    } catch (ExitUtils.ExitException e) {
      throw new IOException(Causes.cannotListen(host, port, "ringhold.raft-port", e), e);
    }
  }

  private static void logUncaught(Thread thread, Throwable failure) {
    LOG.log(Level.ERROR, "an uncaught exception has ended the thread " + thread.getName(), failure);
  }
}
