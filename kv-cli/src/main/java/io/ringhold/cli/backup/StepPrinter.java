package io.ringhold.cli.backup;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Ticker;
import java.time.Duration;
import java.util.function.Consumer;

/// Shows the current step of long work: in one line on a terminal, and every few seconds in a pipe.
final class StepPrinter implements Consumer<String>, AutoCloseable {
  private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);

  private final Console console;
  private long saidAtNanos = System.nanoTime();

  StepPrinter(Console console) {
    this.console = console;
  }

  @Override
  public synchronized void accept(String step) {
    if (console.errIsTerminal()) {
      console.err().print(Ticker.CLEAR_LINE + step);
    } else if (System.nanoTime() - saidAtNanos > BETWEEN_LINES.toNanos()) {
      saidAtNanos = System.nanoTime();
      console.say(step);
    }
  }

  @Override
  public void close() {
    if (console.errIsTerminal()) {
      accept("");
    }
  }
}
