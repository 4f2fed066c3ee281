package io.ringhold.bench;

import static com.google.common.math.Quantiles.median;

import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// Compares two series of measurements that were taken in alternating rounds.
final class PairedRounds {
  private PairedRounds() {}

  /// Returns the round with the median figure. For an even count, that is the lower middle one.
  static <T> T medianRound(List<T> rounds, ToDoubleFunction<T> figure) {
    var sorted = rounds.stream().sorted(Comparator.comparingDouble(figure)).toList();
    return sorted.get((sorted.size() - 1) / 2);
  }

  /// Returns the median of the rounds' ratios. Each ratio is of two neighbouring measurements, so a
  /// machine whose speed drifts during the run does not distort the result.
  static <T> double medianRatio(List<T> measured, List<T> baseline, ToDoubleFunction<T> figure) {
    return median()
        .compute(
            IntStream.range(0, measured.size())
                .mapToDouble(round ->
                    figure.applyAsDouble(measured.get(round))
                        / figure.applyAsDouble(baseline.get(round)))
                .toArray());
  }
}
