package io.ringhold.bench;

import com.google.common.math.Quantiles;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// The throughput of the first store divided by that of another, round by round. The speed of a
/// machine drifts, but two runs of the same round drift together.
///
/// @param low the lower end of the median's 95 % confidence interval, which ends at `high`
record PairedRatio(Cell cell, String other, double median, double low, double high)
    implements Finding {
  /// The fewest rounds that give a 95 % confidence interval for the median throughput ratio.
  static final int ROUNDS_MIN = 6;

  private static final double Z_95 = 1.96;

  static PairedRatio of(Cell cell, String other, List<Figures> ours, List<Figures> theirs) {
    int rounds = ours.size();
    double[] ratios =
        IntStream.range(0, rounds)
            .mapToDouble(i ->
                ours.get(i).operationsPerSecond()
                    / Math.max(1, theirs.get(i).operationsPerSecond()))
            .sorted()
            .toArray();
    // The sign test: each ratio lies below the true median by the toss of a coin.
    int outside = (int) ((rounds - 1 - Z_95 * Math.sqrt(rounds)) / 2);
    return new PairedRatio(
        cell,
        other,
        Quantiles.median().compute(ratios),
        ratios[outside],
        ratios[rounds - 1 - outside]);
  }

  @Override
  public String line() {
    return String.format(
        Locale.ROOT,
        "%15s  | round by round %.2f x %s; 95 %% confidence interval %.2f to %.2f",
        "",
        median,
        other,
        low,
        high);
  }

  @Override
  public String json() {
    return String.format(
        Locale.ROOT,
        "{\"store\":\"%s\",\"workload\":\"ratio\",\"of\":\"%s\",\"outstanding\":%d,\"go_clients\":%d,\"median\":%.3f,\"low\":%.3f,\"high\":%.3f}",
        other,
        cell.workload(),
        cell.outstanding(),
        cell.goClients(),
        median,
        low,
        high);
  }
}
