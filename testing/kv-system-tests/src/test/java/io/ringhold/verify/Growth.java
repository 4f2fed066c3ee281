package io.ringhold.verify;

import java.util.Collections;
import java.util.List;

/// Tells a leak from a sawtooth by the floor, the lowest sample, of each third of a series.
///
/// Memtables, log segments and compactions come back to their floor, and a busy machine only adds
/// peaks. A leak raises the floor. Each third must be longer than a tooth.
record Growth(double first, double middle, double last) {
  static Growth of(List<Double> samples) {
    int third = samples.size() / 3;
    return new Growth(
        Collections.min(samples.subList(0, third)),
        Collections.min(samples.subList(third, samples.size() - third)),
        Collections.min(samples.subList(samples.size() - third, samples.size())));
  }

  /// A floor that rose early and then stayed has levelled off. Steady growth makes half of its rise
  /// in the second step.
  boolean exceeds(double slack) {
    return last - first > slack && last - middle > slack / 3;
  }
}
