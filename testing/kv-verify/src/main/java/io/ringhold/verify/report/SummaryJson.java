package io.ringhold.verify.report;

import static io.ringhold.tooling.json.Json.texts;

import io.ringhold.tooling.json.Json;
import io.ringhold.verify.check.Violation;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/// Converts a run's [RunSummary] to the JSON object of `summary.json`.
public final class SummaryJson {
  private static final int VIOLATIONS_MAX = 20;

  private SummaryJson() {}

  /// Returns the content of `summary.json`, including the statistics of the transaction workloads.
  public static Json.Struct json(RunSummary summary, Map<String, Long> transactions) {
    RunEvidence evidence = summary.evidence();
    var operations = Json.object();
    summary.operations().forEach((kind, byOutcome) -> operations.with(kind, numbers(byOutcome)));
    return Json.object()
        .with("verdict", summary.verdict().name())
        .with("reasons", texts(summary.reasons()))
        .with("not_looked_at", texts(summary.notLookedAt()))
        .with("commit", evidence.commit())
        .with("seed", evidence.seed())
        .with("nodes", evidence.nodes())
        .with("clients", evidence.clients())
        .with("seconds", summary.length().toSeconds())
        .with("operations", summary.count())
        .with("ok", summary.count("ok"))
        .with("fail", summary.count("fail"))
        .with("unknown", summary.count("unknown"))
        .with("unknown_percent", decimal(100 * summary.unknownShare()))
        .with("unresolved", evidence.unresolved())
        .with("unresolved_percent", decimal(100 * summary.unresolvedShare()))
        .with("by_kind", operations)
        .with("keys", evidence.judgement().keys())
        .with("faults", numbers(summary.faults()))
        .with("faults_left_out", texts(evidence.faultsLeftOut()))
        .with(
            "pauses",
            new Json.Array(summary.pauses().stream().<Json>map(SummaryJson::pause).toList()))
        .with("longest_standstill_ms_by_fault", millis(summary.standstillsByFault()))
        .with("longest_write_pause_ms", millis(summary.writePauses()))
        .with("longest_standstill_ms", millis(summary.standstills()))
        .with("replica_differences", texts(evidence.differences()))
        .with("violations", summary.violations().size())
        .with("violations_by_checker", numbers(summary.judgement().byChecker()))
        .with(
            "first_violations",
            new Json.Array(
                summary.violations().stream()
                    .limit(VIOLATIONS_MAX)
                    .<Json>map(SummaryJson::violation)
                    .toList()))
        .with("transactions", numbers(transactions));
  }

  private static Json.Struct pause(Pause pause) {
    return Json.object()
        .with("shard", pause.shard())
        .with("operations", pause.writes() ? "writes" : "reads")
        .with("begin_ms", pause.begin().toMillis())
        .with("ms", pause.length().toMillis())
        .with(
            "parts", new Json.Array(pause.parts().stream().<Json>map(SummaryJson::part).toList()));
  }

  private static Json.Struct part(Pause.Part part) {
    return Json.object()
        .with("cause", part.cause().word())
        .with("nodes", texts(part.nodes()))
        .with("ms", part.length().toMillis());
  }

  private static Json.Struct violation(Violation violation) {
    return Json.object()
        .with("checker", violation.checker())
        .with("subject", violation.subject())
        .with("message", violation.message())
        .with("evidence", texts(violation.evidence().stream().map(Object::toString).toList()));
  }

  private static Json numbers(Map<String, Long> numbers) {
    var struct = Json.object();
    numbers.forEach(struct::with);
    return struct;
  }

  private static Json millis(Map<?, Duration> times) {
    var struct = Json.object();
    times.forEach((name, time) -> struct.with(name.toString(), time.toMillis()));
    return struct;
  }

  private static Json decimal(double number) {
    return new Json.Numeral(String.format(Locale.ROOT, "%.3f", number));
  }
}
