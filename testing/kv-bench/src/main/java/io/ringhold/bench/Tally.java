package io.ringhold.bench;

import org.HdrHistogram.Histogram;

/// Collects the latency histogram and the error counts of a benchmark's requests.
final class Tally {
  private static final int DIGITS = 2;

  final Histogram nanos = new Histogram(DIGITS);

  /// The number of requests that failed in the measured interval, which excludes the warm-up.
  long errors;

  /// Failures from the start of the callers until the last of them has ended. A request that runs
  /// into its deadline outlasts a short measurement.
  long allErrors;

  void add(Tally other) {
    nanos.add(other.nanos);
    errors += other.errors;
    allErrors += other.allErrors;
  }
}
