package io.ringhold.verify.txn;

import io.ringhold.verify.check.Violation;
import io.ringhold.verify.txn.TxnRecord.Kind;
import io.ringhold.verify.txn.TxnRecord.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Checks a history of transactions, and holds the resulting violations and statistics.
///
/// @param figures the statistics, by their names in `summary.json`; empty without transactions
/// @param lacking what never succeeded, in a few words each
public record TxnFindings(
    List<Violation> violations, Map<String, Long> figures, List<String> lacking) {
  /// The name of the transaction history's file within a run's directory.
  public static final String FILE = "transactions.jsonl";

  public static final TxnFindings NONE =
      new TxnFindings(List.of(), Map.of(), List.of("transactions"));

  /// Checks list appends, bank totals and retries. `shards` is the number of shards before splits.
  static TxnFindings of(List<TxnRecord> history, int shards) {
    List<Violation> violations = new ArrayList<>(ListAppendChecker.of(history));
    for (int index = 0; index < history.size(); index++) {
      check(history.get(index), TxnRecord.line(index), violations);
    }
    List<TxnRecord> txns =
        history.stream()
            .filter(step -> step.kind() == Kind.TRANSFER || step.kind() == Kind.LISTS)
            .toList();
    long across = count(txns, step -> step.shards() > 1 && !step.writes().isEmpty());
    Map<String, Long> figures = new LinkedHashMap<>();
    figures.put("committed", count(txns, TxnRecord::isAcknowledged));
    figures.put("wrote_across_shards", across);
    figures.put("failed", count(txns, step -> step.outcome() == Outcome.FAILED));
    figures.put("unknown", count(txns, step -> step.outcome() == Outcome.UNKNOWN));
    figures.put("audits", count(history, Kind.AUDIT, Outcome.OK));
    figures.put("snapshots", count(history, Kind.SNAPSHOT, Outcome.OK));
    figures.put("sums", count(history, Kind.SUM, Outcome.OK));
    figures.put("counts", count(history, Kind.COUNT, Outcome.OK));
    figures.put("restores", count(history, Kind.RESTORE, Outcome.OK));
    figures.put("moments_in_gaps", count(history, Kind.RESTORE, Outcome.FAILED));
    List<String> lacking = new ArrayList<>();
    if (across == 0 && shards > 1) {
      lacking.add("transactions across shards");
    }
    if (count(history, Kind.SNAPSHOT, Outcome.OK) == 0) {
      lacking.add("snapshots");
    }
    for (Kind kind : List.of(Kind.SUM, Kind.COUNT)) {
      // They are not tried on a cluster whose feature level does not promise one state for them.
      if (count(history, kind, Outcome.OK) == 0 && count(history, kind, Outcome.FAILED) > 0) {
        lacking.add(TxnRecord.word(kind) + "s");
      }
    }
    return new TxnFindings(violations, figures, lacking);
  }

  private static void check(TxnRecord step, String line, List<Violation> violations) {
    if (step.outcome() == Outcome.TWO_ANSWERS) {
      violations.add(
          violation(
              "retries", "a transaction", "%s has two answers: %s".formatted(line, step.note())));
    }
    if ((step.kind() == Kind.SUM || step.kind() == Kind.COUNT) && step.isAcknowledged()) {
      long expected = step.kind() == Kind.SUM ? TxnBankWorkload.TOTAL : TxnBankWorkload.COINS;
      List<Long> found = step.reads().values().stream().flatMap(List::stream).toList();
      if (!found.equals(List.of(expected))) {
        violations.add(
            violation(
                "totals",
                TxnRecord.word(step.kind()),
                "%s found %s, not %d".formatted(line, found, expected)));
      }
    }
    if (step.kind().readsAllAccounts() && step.isAcknowledged()) {
      long total = step.reads().values().stream().flatMap(List::stream).mapToLong(n -> n).sum();
      long accounts = step.reads().values().stream().filter(value -> value.size() == 1).count();
      if (total != TxnBankWorkload.TOTAL || accounts != TxnBankWorkload.ACCOUNTS.size()) {
        violations.add(
            violation(
                "totals",
                (TxnRecord.word(step.kind()) + " " + step.note()).strip(),
                "%s found %d in %d accounts, not %d in %d: %s"
                    .formatted(
                        line,
                        total,
                        accounts,
                        TxnBankWorkload.TOTAL,
                        TxnBankWorkload.ACCOUNTS.size(),
                        new TreeMap<>(step.reads()).values())));
      }
    }
  }

  static Violation violation(String checker, String subject, String message) {
    return new Violation(checker, subject, "in %s, %s".formatted(FILE, message), List.of());
  }

  private static long count(List<TxnRecord> steps, Kind kind, Outcome outcome) {
    return count(steps, step -> step.kind() == kind && step.outcome() == outcome);
  }

  private static long count(List<TxnRecord> steps, Predicate<TxnRecord> which) {
    return steps.stream().filter(which).count();
  }
}
