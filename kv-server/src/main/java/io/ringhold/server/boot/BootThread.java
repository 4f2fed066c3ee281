package io.ringhold.server.boot;

import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.failure.Causes;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;

/// Starts the node on its own thread, and reports a failure unless [#stop] was called first.
final class BootThread {
  private static final Logger LOG = System.getLogger(BootThread.class.getName());

  interface Boot {
    void run() throws Exception;
  }

  private final Thread thread;
  private volatile boolean isStopping;

  BootThread(Boot boot, Consumer<String> onFailure) {
    this.thread = Thread.ofPlatform().name("boot").unstarted(() -> run(boot, onFailure));
  }

  void start() {
    thread.start();
  }

  void stop() throws InterruptedException {
    isStopping = true;
    thread.interrupt();
    thread.join();
  }

  private void run(Boot boot, Consumer<String> onFailure) {
    try {
      boot.run();
    } catch (Throwable e) { // An Error, too, must not leave a process that serves nothing.
      LOG.log(Level.DEBUG, "the start did not complete", e);
      // An interrupt can surface as any exception, such as ClosedByInterruptException.
      if (isStopping) {
        LOG.log(Level.INFO, "stopped while starting: " + Causes.withContext(e));
      } else if (e instanceof StartRefused refused) {
        onFailure.accept(refused.why());
      } else {
        onFailure.accept("the node does not start: " + Causes.withContext(e));
      }
    }
  }
}
