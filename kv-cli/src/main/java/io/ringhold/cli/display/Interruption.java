package io.ringhold.cli.display;

/// A shutdown hook that runs if Ctrl-C or SIGTERM ends the process before the hook is closed.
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
