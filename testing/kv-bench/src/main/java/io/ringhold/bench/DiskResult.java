package io.ringhold.bench;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The figures of a [DiskScenario] for the servers of one checkout, with their verdicts.
record DiskResult(String store, DiskScenario scenario, List<Row> rows) implements Finding {
  enum Verdict {
    /// The figure is only reported, and is not checked against a limit or target.
    NONE(""),
    OK("ok"),
    /// The figure misses a target. That is only reported, and the scenario still passes.
    MISSED("missed"),
    FAILED("FAILED");

    private final String word;

    Verdict(String word) {
      this.word = word;
    }
  }

  /// One figure. The limits are inclusive, and a figure that is not a number is outside of all.
  ///
  /// @param text the unit of the figure, and what else a reader needs beside it
  record Row(String name, double value, String text, Verdict verdict) {
    static Row of(String name, double value, String text) {
      return new Row(name, value, text, Verdict.NONE);
    }

    Row atLeast(double limit) {
      return judged("at least", limit, value >= limit, Verdict.FAILED);
    }

    Row atMost(double limit) {
      return judged("at most", limit, value <= limit, Verdict.FAILED);
    }

    Row targetAtLeast(double limit) {
      return judged("target: at least", limit, value >= limit, Verdict.MISSED);
    }

    Row targetAtMost(double limit) {
      return judged("target: at most", limit, value <= limit, Verdict.MISSED);
    }

    private Row judged(String relation, double limit, boolean holds, Verdict otherwise) {
      Verdict own = holds && Double.isFinite(value) ? Verdict.OK : otherwise;
      return new Row(
          name,
          value,
          "%s (%s %s)".formatted(text, relation, number(limit)),
          own.compareTo(verdict) > 0 ? own : verdict);
    }
  }

  /// Formats a figure without decimals if it is whole or at least 100, and otherwise with two.
  static String number(double value) {
    return String.format(
        Locale.ROOT, value >= 100 || value == Math.rint(value) ? "%,.0f" : "%.2f", value);
  }

  double value(String name) {
    return rows.stream().filter(row -> row.name().equals(name)).findFirst().orElseThrow().value();
  }

  List<String> failedGates() {
    return rows.stream().filter(row -> row.verdict() == Verdict.FAILED).map(Row::name).toList();
  }

  boolean passed() {
    return failedGates().isEmpty();
  }

  @Override
  public String line() {
    return "%s of %s: %s".formatted(scenario, store, passed() ? "passed" : "FAILED")
        + rows.stream()
            .map(row ->
                "\n  %-7s%-30s%9s %s"
                    .formatted(row.verdict().word, row.name(), number(row.value()), row.text()))
            .collect(Collectors.joining());
  }

  @Override
  public String json() {
    return "{\"store\":\"%s\",\"workload\":\"large-%s\",\"passed\":%b,\"failed_gates\":[%s]%s}"
        .formatted(
            store,
            scenario,
            passed(),
            failedGates().stream().map(name -> '"' + name + '"').collect(Collectors.joining(",")),
            rows.stream().map(DiskResult::field).collect(Collectors.joining()));
  }

  private static String field(Row row) {
    String value =
        Double.isFinite(row.value()) ? String.format(Locale.ROOT, "%.3f", row.value()) : "null";
    return ",\"%s\":%s".formatted(row.name().replace('-', '_'), value);
  }
}
