package io.ringhold.bench;

import java.util.List;
import java.util.function.ToDoubleFunction;

/// Measured batch sizes of Raft log entries and client calls, from the nodes' metrics. A figure is
/// 0 if there was nothing to count.
///
/// @param requestsPerCall the mean number of requests in a client's call
/// @param forwardedShare the share of the clients' requests that a node forwarded
record Batching(double writesPerEntry, double requestsPerCall, double forwardedShare) {
  private static final String REQUESTS = "ringhold_call_requests_sum{from=\"client\"";

  static Batching between(List<HttpPage> before, List<HttpPage> after) {
    ToDoubleFunction<String> rise = series -> sum(after, series) - sum(before, series);
    return new Batching(
        ratio(rise, "ringhold_raft_entry_commands_sum", "ringhold_raft_entry_commands_count"),
        ratio(rise, REQUESTS, "ringhold_call_requests_count{from=\"client\""),
        ratio(rise, "ringhold_call_requests_sum{from=\"node\"", REQUESTS));
  }

  private static double ratio(ToDoubleFunction<String> rise, String dividend, String divisor) {
    return rise.applyAsDouble(dividend) / Math.max(1, rise.applyAsDouble(divisor));
  }

  private static double sum(List<HttpPage> pages, String series) {
    return pages.stream().mapToDouble(page -> (double) page.sum(series)).sum();
  }
}
