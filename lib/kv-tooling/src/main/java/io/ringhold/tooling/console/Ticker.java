package io.ringhold.tooling.console;

import java.time.Duration;
import java.util.function.Supplier;

/// Prints a progress line on stderr at intervals. On a terminal it is redrawn in place.
public final class Ticker implements AutoCloseable {
  public static final String CLEAR_LINE = "\r\033[K";

  private final Thread thread;

  public Ticker(Console console, Duration pause, Supplier<String> line) {
    thread = Thread.ofVirtual().name("progress").unstarted(() -> tick(console, pause, line));
  }

  public void start() {
    thread.start();
  }

  private static void tick(Console console, Duration pause, Supplier<String> line) {
    try {
      while (true) {
        Thread.sleep(pause);
        if (console.errIsTerminal()) {
          console.err().print(CLEAR_LINE + line.get());
          console.err().flush();
        } else {
          console.say(line.get());
        }
      }
    } catch (InterruptedException _) {
      if (console.errIsTerminal()) {
        console.err().print(CLEAR_LINE);
      }
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
