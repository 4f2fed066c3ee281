package io.ringhold.verify.check;

import io.ringhold.client.Condition;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks that every atomic read of a bank's accounts sees the same total. One batch creates its
/// keys `bank/{name}/<account>` with values `<balance> <unique>`; later batches move money.
final class BankChecker {
  static final String PREFIX = "bank/";

  private final Map<String, Long> totals = new HashMap<>();
  private final Map<String, KeyHistory> keys;

  private BankChecker(Map<String, KeyHistory> keys) {
    this.keys = keys;
  }

  static List<Violation> check(List<Operation> history, Map<String, KeyHistory> keys) {
    var banks = new BankChecker(keys);
    for (Operation operation : history) {
      if (operation.action() instanceof Action.Batch(var puts) && isFounding(puts)) {
        banks.totals.put(
            nameOf(puts.getFirst().key()),
            puts.stream().mapToLong(put -> balance(put.value())).sum());
      }
    }
    List<Violation> violations = new ArrayList<>();
    for (Operation operation : history) {
      if (operation.action() instanceof Action.Scan(var prefix, var _)
          && operation.outcome() instanceof Outcome.Ok ok) {
        // Before a bank is created, a read finds no accounts. Other checkers verify when that is.
        banks
            .seen(prefix, ok)
            .forEach((bank, seen) -> {
              long total = banks.totals.getOrDefault(bank, seen);
              if (seen != total) {
                violations.add(
                    new Violation(
                        "banks",
                        bank,
                        "the accounts hold %d in all, not %d".formatted(seen, total),
                        List.of(operation)));
              }
            });
      }
    }
    return violations;
  }

  /// Sums the balances of each bank that a scan read atomically: all its accounts are in the first
  /// page, and the scan either covered only that bank, or read its shard once for that page.
  private Map<String, Long> seen(String prefix, Outcome.Ok scan) {
    List<Outcome.Found> entries = scan.entries();
    Map<String, Long> seen = new HashMap<>();
    int end = scan.pages().isEmpty() ? entries.size() : scan.pages().getFirst().entries();
    for (Outcome.Found found : entries.subList(0, end)) {
      if (found.key().startsWith(PREFIX)
          && (totals.containsKey(prefix) || isReadOnce(found.key(), scan.pages()))) {
        seen.merge(nameOf(found.key()), balance(found.value()), Long::sum);
      }
    }
    if (end < entries.size()) {
      seen.remove(nameOf(entries.get(end).key()));
    }
    return seen;
  }

  private boolean isReadOnce(String key, List<Outcome.Page> pages) {
    KeyHistory account = keys.get(key);
    return account != null
        && pages.stream()
                .limit(1)
                .flatMap(page -> page.receipts().stream())
                .filter(receipt -> receipt.shard() == account.shard())
                .count()
            == 1;
  }

  private static boolean isFounding(List<Action.Put> puts) {
    return puts.getFirst().key().startsWith(PREFIX)
        && puts.getFirst().condition() instanceof Condition.IfAbsent;
  }

  private static String nameOf(String key) {
    return key.substring(0, key.lastIndexOf('/') + 1);
  }

  private static long balance(String value) {
    return Long.parseLong(value.substring(0, value.indexOf(' ')));
  }
}
