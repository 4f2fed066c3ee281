package io.ringhold.verify.check;

import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// Checks that scans return only the requested keys, in order and without repeats, and that they
/// show successive states that each shard really had, at most one for each read of the shard.
///
/// Whether a scan misses a key that existed throughout is checked by key: see [HistoryByKey].
final class ScanChecker {
  private static final String NAME = "scans";

  private final NavigableMap<String, KeyHistory> keys;
  private final Map<Integer, ShardVersions> logs;
  private final List<Violation> violations = new ArrayList<>();

  private ScanChecker(NavigableMap<String, KeyHistory> keys, Map<Integer, ShardVersions> logs) {
    this.keys = keys;
    this.logs = logs;
  }

  static List<Violation> check(
      List<Operation> history,
      NavigableMap<String, KeyHistory> keys,
      Map<Integer, ShardVersions> logs) {
    var scans = new ScanChecker(keys, logs);
    for (Operation operation : history) {
      if (operation.action() instanceof Action.Scan scan
          && operation.outcome() instanceof Outcome.Ok ok) {
        scans.checkOrder(operation, scan, ok.entries());
        if (!ok.pages().isEmpty()) {
          scans.checkStates(operation, scan, ok);
        }
      }
    }
    return scans.violations;
  }

  private void checkOrder(Operation operation, Action.Scan scan, List<Outcome.Found> entries) {
    Comparator<String> order =
        scan.reverse() ? Comparator.reverseOrder() : Comparator.naturalOrder();
    String last = null;
    for (Outcome.Found found : entries) {
      if (!found.key().startsWith(scan.prefix())) {
        violation(operation, found.key() + " was not asked for");
      }
      if (last != null && order.compare(last, found.key()) >= 0) {
        violation(operation, "%s comes after %s".formatted(found.key(), last));
      }
      last = found.key();
    }
  }

  /// The part of a scan that one shard has served so far. A read's last keys may come with the next
  /// page, so it is unknown which keys belong to which read, but the reads are in key order.
  private static final class Part {
    final List<Receipt> reads = new ArrayList<>();
    int next;

    /// The shard versions at which the scan's current read of this shard may have taken place.
    VersionRange states = new VersionRange(0, 0);

    boolean canShow(KeyHistory key, Outcome.@Nullable Found found, ShardVersions log) {
      while (true) {
        VersionRange both =
            states.and(
                found == null
                    ? VersionRange.without(key, states.from())
                    : VersionRange.showing(key, found.version()));
        if (!both.isEmpty()) {
          states = both;
          return true;
        }
        if (next == reads.size()) {
          return false;
        }
        long from = Math.max(states.from(), log.versionAt(reads.get(next++)));
        states = new VersionRange(from, Long.MAX_VALUE);
      }
    }
  }

  private void checkStates(Operation operation, Action.Scan scan, Outcome.Ok ok) {
    Map<String, Outcome.Found> found = HistoryByKey.found(ok);
    Map<Integer, Part> parts = new HashMap<>();
    NavigableMap<String, KeyHistory> range = HistoryByKey.within(keys, scan.prefix());
    Iterator<Outcome.Page> pages = ok.pages().iterator();
    int left = 0;
    for (KeyHistory key : (scan.reverse() ? range.descendingMap() : range).values()) {
      // A page goes up to its last entry, and the last one to the end.
      while (left == 0 && pages.hasNext()) {
        Outcome.Page page = pages.next();
        left = page.entries();
        page.receipts()
            .forEach(receipt ->
                parts.computeIfAbsent(receipt.shard(), _ -> new Part()).reads.add(receipt));
      }
      Outcome.Found entry = found.get(key.name());
      left -= entry == null ? 0 : 1;
      Part part = parts.get(key.shard());
      ShardVersions log = logs.get(key.shard());
      if (part != null && log != null && !part.canShow(key, entry, log)) {
        violation(
            operation,
            "shard %d never had the state that this scan shows, up to key %s"
                .formatted(key.shard(), key.name()));
        return;
      }
    }
  }

  private void violation(Operation scan, String message) {
    violations.add(
        new Violation(NAME, ((Action.Scan) scan.action()).prefix(), message, List.of(scan)));
  }
}
