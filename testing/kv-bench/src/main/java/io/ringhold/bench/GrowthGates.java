package io.ringhold.bench;

import static com.google.common.math.Quantiles.median;

import io.ringhold.bench.DiskResult.Row;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Compares a figure of a node with that of a node that has a tenth of its data.
///
/// @param small the measurements of the node with less data, one for each round
/// @param large those of the other node, from the same rounds
record GrowthGates<T>(List<T> small, List<T> large) {
  /// The ratio up to which a figure counts as not having grown. It allows for the noise of a round.
  static final double GROWTH_MAX = 1.25;

  /// Returns a row for each node, with the median of its rounds.
  List<Row> report(String name, String unit, ToDoubleFunction<T> figure) {
    return List.of(
        Row.of(
            name + "-small", median().compute(small.stream().mapToDouble(figure).toArray()), unit),
        Row.of(
            name + "-large", median().compute(large.stream().mapToDouble(figure).toArray()), unit));
  }

  /// Returns the rows of [#report], and one that fails if the figure has grown with the data.
  List<Row> requireNoGrowth(String name, String unit, ToDoubleFunction<T> figure) {
    double growth = PairedRounds.medianRatio(large, small, figure);
    List<Row> both = report(name, unit, figure);
    return List.of(
        both.getFirst(),
        both.getLast(),
        Row.of(name + "-growth", growth, "times, as the median of the rounds").atMost(GROWTH_MAX));
  }
}
