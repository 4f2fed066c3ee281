package io.ringhold.cli.display;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Ticker;
import io.ringhold.tooling.console.Units;
import java.time.Duration;
import java.util.function.DoubleSupplier;

/// Shows the progress of a long command on stderr: on a terminal as a bar, elsewhere as a line
/// every few seconds.
public final class Progress implements AutoCloseable {
  private static final Duration REDRAW = Duration.ofMillis(200);
  private static final Duration LINE = Duration.ofSeconds(2);
  private static final Duration SILENCE = Duration.ofSeconds(2);
  private static final int BAR_WIDTH = 24;

  private final String verb;
  private final Meter meter;
  private final DoubleSupplier fraction;
  private final Ticker ticker;

  /// Shows the progress until the result is closed.
  ///
  /// @param fraction how much is done, from 0 to 1; negative if that is unknown
  public static Progress start(Console console, String verb, Meter meter, DoubleSupplier fraction) {
    var progress = new Progress(console, verb, meter, fraction);
    progress.ticker.start();
    return progress;
  }

  Progress(Console console, String verb, Meter meter, DoubleSupplier fraction) {
    this.verb = verb;
    this.meter = meter;
    this.fraction = fraction;
    ticker =
        console.errIsTerminal()
            ? new Ticker(console, REDRAW, this::bar)
            : new Ticker(console, LINE, this::line);
  }

  /// Formats `load [########----------------] 33 % 21,010 records 6,120/s ETA 0:07`.
  String bar() {
    double done = Math.min(fraction.getAsDouble(), 1);
    var bar = new StringBuilder(verb);
    if (done >= 0) {
      int filled = (int) (done * BAR_WIDTH);
      bar.append(" [")
          .repeat('#', filled)
          .repeat('-', BAR_WIDTH - filled)
          .append("] ")
          .append(Units.percent(done));
    }
    bar.append("   ")
        .append(Units.count(meter.done()))
        .append(" records   ")
        .append(Units.count(meter.perSecond()))
        .append("/s");
    if (isSilent()) {
      return bar.append("   waiting ").append(Units.duration(meter.sinceLast())).toString();
    }
    return done > 0
        ? bar.append("   ETA ").append(Units.clock(left(done))).toString()
        : bar.toString();
  }

  /// Formats a line such as `load: 21,010 records (33 %), 6,120/s, 7 s left`.
  String line() {
    double done = Math.min(fraction.getAsDouble(), 1);
    String percent = done >= 0 ? " (" + Units.percent(done) + ")" : "";
    String line =
        "%s: %s records%s, %s/s"
            .formatted(verb, Units.count(meter.done()), percent, Units.count(meter.perSecond()));
    if (isSilent()) {
      return line + ", waiting for an answer for " + Units.duration(meter.sinceLast());
    }
    return done > 0 ? line + ", " + Units.duration(left(done)) + " left" : line;
  }

  private boolean isSilent() {
    return meter.sinceLast().compareTo(SILENCE) > 0;
  }

  private Duration left(double done) {
    return Duration.ofMillis((long) (meter.elapsed().toMillis() * (1 - done) / done));
  }

  @Override
  public void close() {
    ticker.close();
  }
}
