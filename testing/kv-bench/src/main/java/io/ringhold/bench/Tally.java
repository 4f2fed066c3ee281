package io.ringhold.bench;

import org.HdrHistogram.Histogram;

/// How long the answered requests of some callers took, and how many failed.
final class Tally {
  private static final int DIGITS = 2;

  final Histogram nanos = new Histogram(DIGITS);

  /// Failures in the measured time.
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
