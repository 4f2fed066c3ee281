package io.ringhold.cli.display;

/// Prints a last message when Ctrl-C (or SIGTERM) ends the process during a task.
public final class Interruption implements AutoCloseable {
  private final Thread hook;

  private Interruption(Thread hook) {
    this.hook = hook;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  public static Interruption then(Runnable last) {
    return new Interruption(Thread.ofPlatform().name("interruption").unstarted(last));
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process is already ending, and prints its message now.
    }
  }
}
