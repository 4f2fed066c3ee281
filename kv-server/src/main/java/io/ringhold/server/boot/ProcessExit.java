package io.ringhold.server.boot;

import com.google.common.util.concurrent.Uninterruptibles;
import io.quarkus.runtime.ApplicationLifecycleManager;
import io.quarkus.runtime.Quarkus;
import org.jspecify.annotations.Nullable;

/// Ends the process: with 1 if the node must not run, and with 0 after SIGTERM. The JVM's own code
/// for that signal would be 143, as if the node had not stopped in order.
///
/// Use [#refuseStart] or [#stopAndFail], never System.exit. While Quarkus starts, System.exit
/// deadlocks, because Quarkus' shutdown waits for the start. After [#install], even System.exit(1)
/// exits with 0, which hides the failure.
final class ProcessExit {
  private static final int REFUSED = 1;

  private ProcessExit() {}

  /// Prints the reason and halts the JVM without closing anything, so call it only before the node
  /// opens its data. It never returns: the return type only lets a caller write `throw`.
  static AssertionError refuseStart(@Nullable String why) {
    failAtOnce(why);
    return new AssertionError(why);
  }

  /// Prints the reason and halts without closing anything, as in a crash.
  static void failAtOnce(@Nullable String why) {
    System.err.println("ringhold: " + why);
    halt(REFUSED);
  }

  /// Prints the reason, and lets Quarkus close everything before the process ends.
  static void stopAndFail(String why) {
    System.err.println("ringhold: " + why);
    Quarkus.asyncExit(REFUSED);
  }

  /// Makes SIGTERM end the process with code 0, after Quarkus has closed everything. Call it before
  /// the node opens its data, and on the main thread, where Quarkus runs the exit handler.
  static void install() {
    ApplicationLifecycleManager.setDefaultExitCodeHandler(ProcessExit::halt);
    // The JVM exits with its own code as soon as all hooks have ended. Quarkus' hook can end before
    // the main thread has called the handler, so this hook waits for that thread.
    Thread main = Thread.currentThread();
    var hook = new Thread(() -> Uninterruptibles.joinUninterruptibly(main), "exit");
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The JVM takes no hook once a signal has begun its shutdown. Nothing has to be closed yet.
      halt(0);
    }
  }

  private static void halt(int exitCode) {
    System.out.flush();
    System.err.flush();
    Runtime.getRuntime().halt(exitCode);
  }
}
