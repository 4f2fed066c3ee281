package io.ringhold.server.boot;

import com.google.common.util.concurrent.Uninterruptibles;
import io.quarkus.runtime.ApplicationLifecycleManager;

/// Ends the process with Quarkus' exit code, which is 0 after SIGTERM. The JVM's own code would be
/// 143, as if the node had not stopped in order.
final class ProcessExit {
  private ProcessExit() {}

  /// Call this before the node opens its data, and on the main thread: Quarkus runs the exit
  /// handler there after it has closed everything.
  static void install() {
    ApplicationLifecycleManager.setDefaultExitCodeHandler(ProcessExit::halt);
    // The JVM exits with its own code as soon as all hooks have ended. Quarkus' hook can end before
    // the main thread has called the handler, so this hook waits for that thread.
    Thread main = Thread.currentThread();
    var hook = new Thread(() -> Uninterruptibles.joinUninterruptibly(main), "exit");
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException _) {
      halt(0); // The signal has already come, and there is nothing to close yet.
    }
  }

  /// Uses halt, because System.exit blocks for ever after a signal.
  private static void halt(int exitCode) {
    System.out.flush();
    System.err.flush();
    Runtime.getRuntime().halt(exitCode);
  }
}
