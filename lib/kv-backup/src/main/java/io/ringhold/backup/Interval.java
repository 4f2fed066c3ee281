package io.ringhold.backup;

import java.time.Instant;

/// A period of the shards' time, to the millisecond. Both ends belong to it.
public record Interval(Instant from, Instant until) {
  public Interval {
    if (from.isAfter(until)) {
      throw new IllegalArgumentException("%s..%s ends before it begins".formatted(from, until));
    }
  }

  static Interval ofMs(long fromMs, long untilMs) {
    return new Interval(Instant.ofEpochMilli(fromMs), Instant.ofEpochMilli(untilMs));
  }

  long fromMs() {
    return from.toEpochMilli();
  }

  long untilMs() {
    return until.toEpochMilli();
  }

  /// Returns the interval as `--undo` takes it.
  @Override
  public String toString() {
    return from + ".." + until;
  }
}
