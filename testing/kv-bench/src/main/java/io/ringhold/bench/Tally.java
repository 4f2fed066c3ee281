package io.ringhold.bench;

import org.HdrHistogram.Histogram;

/// Collects the latency histogram and the error counts of a benchmark's requests.
final class Tally {
  private static final int DIGITS = 2;

  final Histogram nanos = new Histogram(DIGITS);

  /// The requests that failed in the measured interval. For Go clients it includes the warm-up.
  long errors;

  /// All failed requests, including those before and after the measured interval. A request that
  /// times out often fails only after a short measurement has ended.
  long allErrors;

  void add(Tally other) {
    nanos.add(other.nanos);
    errors += other.errors;
    allErrors += other.allErrors;
  }
}
