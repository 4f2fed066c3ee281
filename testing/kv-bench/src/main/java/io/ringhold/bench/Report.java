package io.ringhold.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/// Formats the benchmark's results as a table for people and as JSON for programs.
final class Report {
  private Report() {}

  /// The figures of each store, in the order in which they stand side by side.
  record Row(Cell cell, Map<String, Figures> figures) {}

  static String head(List<String> stores) {
    var over = new StringBuilder(" ".repeat(15));
    var under = new StringBuilder("%-8s%7s".formatted("", "at once"));
    for (String store : stores) {
      over.append("  | %-61s".formatted(store));
      under.append(
          "  |%9s%10s%10s%10s%9s%8s%6s"
              .formatted("ops/s", "p50 ms", "p99 ms", "CPU µs/op", "busiest", "csw/op", "err"));
    }
    for (String store : stores.subList(1, stores.size())) {
      under.append("  |%11s".formatted("x " + store));
    }
    if (stores.contains(EtcdCluster.NAME)) {
      under.append("  goal");
    }
    return over.toString().stripTrailing() + "\n" + under;
  }

  static String line(Row row) {
    var line = new StringBuilder("%-9s%6d".formatted(row.cell().label(), row.cell().outstanding()));
    for (Figures figures : row.figures().values()) {
      line.append(
          String.format(
              Locale.ROOT,
              "  |%,9.0f%10.2f%10.2f%10s%9s%8s%6d",
              figures.operationsPerSecond(),
              figures.p50Micros() / 1e3,
              figures.p99Micros() / 1e3,
              number("%,.0f", figures.cpuMicros(), "-"),
              number("%,.0f", figures.busiestCpuMicros(), "-"),
              number("%.2f", figures.switches(), "-"),
              figures.errors()));
    }
    return line + ratios(row);
  }

  /// Formats the first store's throughput divided by each other store's, then any goal versus etcd.
  private static String ratios(Row row) {
    var rates = row.figures().values().stream().map(Figures::operationsPerSecond).toList();
    var ratios = new StringBuilder();
    for (double rate : rates.subList(1, rates.size())) {
      ratios.append(String.format(Locale.ROOT, "  |%11.2f", rates.getFirst() / rate));
    }
    if (row.cell().isJava() && row.figures().containsKey(EtcdCluster.NAME)) {
      ratios.append(number("%6.1f", row.cell().workload().timesEtcd(row.cell().outstanding()), ""));
    }
    return ratios.toString();
  }

  static String idleLine(Map<String, Double> processors) {
    return processors.entrySet().stream()
        .map(store -> String.format(Locale.ROOT, "%s %.3f", store.getKey(), store.getValue()))
        .collect(Collectors.joining(", ", "processors used while nobody asks: ", ""));
  }

  static String idleJson(Map<String, Double> processors) {
    return processors.entrySet().stream()
        .map(store ->
            String.format(
                Locale.ROOT,
                "{\"store\":\"%s\",\"workload\":\"idle\",\"server_processors\":%.3f}",
                store.getKey(),
                store.getValue()))
        .collect(Collectors.joining("\n"));
  }

  private static String number(String format, OptionalDouble value, String unknown) {
    return value.isEmpty() ? unknown : String.format(Locale.ROOT, format, value.getAsDouble());
  }

  static String json(Row row) {
    return row.figures().entrySet().stream()
        .map(store -> json(row.cell(), store.getKey(), store.getValue()))
        .collect(Collectors.joining("\n"));
  }

  private static String json(Cell cell, String store, Figures figures) {
    return String.format(
        Locale.ROOT,
        "{\"store\":\"%s\",\"workload\":\"%s\",\"outstanding\":%d,\"operations_per_second\":%.1f,"
            + "\"p50_micros\":%.1f,\"p99_micros\":%.1f,\"server_cpu_micros_per_operation\":%s,"
            + "\"server_context_switches_per_operation\":%s,\"errors\":%d,\"go_clients\":%d,"
            + "\"busiest_server_cpu_micros_per_operation\":%s}",
        store,
        cell.workload(),
        cell.outstanding(),
        figures.operationsPerSecond(),
        figures.p50Micros(),
        figures.p99Micros(),
        number("%.1f", figures.cpuMicros(), "null"),
        number("%.2f", figures.switches(), "null"),
        figures.errors(),
        cell.goClients(),
        number("%.1f", figures.busiestCpuMicros(), "null"));
  }
}
