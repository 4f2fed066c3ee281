package io.ringhold.bench;

import io.ringhold.tooling.json.Json;
import java.util.Locale;
import java.util.Optional;

/// A row of the [Scaling] report: one workload, client and cluster size, beside its control.
///
/// @param grown whether the cluster began with three nodes
record ScalingRow(
    Callers.Client client,
    Workload workload,
    boolean grown,
    ScalingFigures cluster,
    Optional<ScalingFigures> control)
    implements Finding {
  static final String HEAD =
      "%-17s%6s%7s%10s%11s%9s%8s%5s%14s%10s%11s  %s"
          .formatted(
              "",
              "nodes",
              "shards",
              "capacity",
              "x control",
              "ops/s",
              "p99 ms",
              "err",
              "writes/entry",
              "req/call",
              "forwarded",
              "CPU µs/op: all, each node");

  /// Returns the capacity that linear scaling would give: that of the independent 3-node clusters
  /// (the control), scaled to this cluster's node count. It is empty without a control.
  Optional<Double> linearCapacity() {
    return control.map(figures -> figures.capacity() * cluster.nodes() / figures.nodes());
  }

  Optional<Double> timesControl() {
    return linearCapacity().filter(linear -> linear > 0).map(linear -> cluster.capacity() / linear);
  }

  @Override
  public String line() {
    String ratio =
        timesControl().map(times -> String.format(Locale.ROOT, "%.2f", times)).orElse("-");
    return line(grown ? "grown" : "", cluster, ratio)
        + control.map(figures -> "\n" + line("control", figures, "")).orElse("");
  }

  private String line(String label, ScalingFigures figures, String ratio) {
    return String.format(
        Locale.ROOT,
        "%-5s%-4s%-8s%6d%7d%,10.0f%11s%,9.0f%8.1f%5d%14.1f%10.1f%9.0f %%  %.0f %s",
        client,
        workload,
        label,
        figures.nodes(),
        figures.shards(),
        figures.capacity(),
        ratio,
        figures.operationsPerSecond(),
        figures.p99Micros() / 1e3,
        figures.errors(),
        figures.batching().writesPerEntry(),
        figures.batching().requestsPerCall(),
        100 * figures.batching().forwardedShare(),
        figures.cpuMicros().stream().mapToDouble(Double::doubleValue).sum(),
        figures.cpuMicros().stream().map(Math::round).toList());
  }

  @Override
  public String json() {
    return Json.object()
        .with("store", "ringhold")
        .with("workload", "scaling")
        .with("of", workload.toString())
        .with("client", client.toString())
        .with("grown", grown)
        .with("times_control", timesControl().map(ScalingRow::number).orElseGet(Json.Null::new))
        .with("cluster", json(cluster))
        .with("control", control.map(figures -> json(figures)).orElseGet(Json.Null::new))
        .toString();
  }

  private static Json json(ScalingFigures figures) {
    return Json.object()
        .with("nodes", figures.nodes())
        .with("shards", figures.shards())
        .with("capacity", number(figures.capacity()))
        .with("operations_per_second", number(figures.operationsPerSecond()))
        .with("p99_micros", number(figures.p99Micros()))
        .with("errors", figures.errors())
        .with("writes_per_entry", number(figures.batching().writesPerEntry()))
        .with("requests_per_call", number(figures.batching().requestsPerCall()))
        .with("forwarded_share", number(figures.batching().forwardedShare()))
        .with(
            "node_cpu_micros_per_operation",
            new Json.Array(figures.cpuMicros().stream().map(ScalingRow::number).toList()));
  }

  private static Json number(double value) {
    return new Json.Numeral(String.format(Locale.ROOT, "%.3f", value));
  }
}
