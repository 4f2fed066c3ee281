package io.ringhold.verify.run;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Ticker;
import io.ringhold.tooling.console.Units;
import io.ringhold.verify.history.Operation;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Shows on stderr how far a run is: one line that is redrawn on a terminal, a line now and then
/// elsewhere.
final class RunProgress implements StrongRun.Watcher, AutoCloseable {
  private static final Duration REDRAW = Duration.ofMillis(500);
  private static final Duration LINE = Duration.ofSeconds(10);

  private final Console console;
  private final Duration length;
  private final long startedAt = System.nanoTime();
  private final Map<String, LongAdder> ended = new ConcurrentHashMap<>();
  private final Ticker ticker;

  private RunProgress(Console console, Duration length) {
    this.console = console;
    this.length = length;
    ticker = new Ticker(console, console.errIsTerminal() ? REDRAW : LINE, this::line);
  }

  static RunProgress start(Console console, Duration length) {
    var progress = new RunProgress(console, length);
    progress.ticker.start();
    return progress;
  }

  @Override
  public void phase(String what) {
    console.say((console.errIsTerminal() ? Ticker.CLEAR_LINE : "") + "verify: " + what);
  }

  @Override
  public void ended(Operation operation) {
    ended(operation.outcome().kind());
  }

  void ended(String outcome) {
    ended.computeIfAbsent(outcome, _ -> new LongAdder()).increment();
  }

  private String line() {
    return "verify: %s of %s, %s ok, %s fail, %s unknown"
        .formatted(
            Units.clock(Duration.ofNanos(System.nanoTime() - startedAt)),
            Units.clock(length),
            count("ok"),
            count("fail"),
            count("unknown"));
  }

  private String count(String outcome) {
    LongAdder count = ended.get(outcome);
    return Units.count(count == null ? 0 : count.sum());
  }

  @Override
  public void close() {
    ticker.close();
  }
}
