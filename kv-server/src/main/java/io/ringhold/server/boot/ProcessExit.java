package io.ringhold.server.boot;

import com.google.common.util.concurrent.Uninterruptibles;
import io.quarkus.runtime.ApplicationLifecycleManager;

/// Ends the process with Quarkus' exit code, which is 0 after SIGTERM. The JVM's own code would be
/// 143, as if the node had not stopped in order.
final class ProcessExit {
  private ProcessExit() {}

  /// Call this on the main thread, which Quarkus gives the exit code when everything is closed.
  static void install() {
    // System.exit would block for ever, because a signal has already begun the JVM's shutdown.
    ApplicationLifecycleManager.setDefaultExitCodeHandler(exitCode -> {
      System.out.flush();
      System.err.flush();
      Runtime.getRuntime().halt(exitCode);
    });
    // The JVM exits with its own code as soon as all hooks have ended. Quarkus' hook can end before
    // the main thread has called the handler, so this hook waits for that thread.
    Thread main = Thread.currentThread();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> Uninterruptibles.joinUninterruptibly(main), "exit"));
  }
}
