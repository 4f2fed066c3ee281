package io.ringhold.verify.check;

import io.ringhold.client.Receipt;
import io.ringhold.verify.check.ShardVersions.Gap;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeSet;

/// Checks that exactly one write took each version of a shard, in log order. This finds a write
/// that was applied twice, or applied although it was refused, even if nobody has read it.
final class VersionChecker {
  private static final String NAME = "versions";

  /// A write of unknown outcome.
  ///
  /// @param left how many versions it may still have taken
  /// @param before the shard states in which it may have been applied
  private record Open(long left, VersionRange before) {}

  private final ShardVersions log;
  private final UnknownWrites unknownWrites;
  private final List<Violation> violations = new ArrayList<>();

  private VersionChecker(ShardVersions log, UnknownWrites unknownWrites) {
    this.log = log;
    this.unknownWrites = unknownWrites;
  }

  /// Checks a shard's version order. If the history has all writes to the shard (`alone`), it also
  /// reports versions that no write explains.
  static List<Violation> check(ShardVersions log, UnknownWrites unknownWrites, boolean alone) {
    var versions = new VersionChecker(log, unknownWrites);
    versions.checkOrder();
    if (alone) {
      versions.checkGaps();
    }
    return versions.violations;
  }

  private void checkOrder() {
    VersionedWrite last = null;
    VersionedWrite logged = null;
    for (VersionedWrite change : log.changes()) {
      if (change.source().outcome() instanceof Outcome.Ok ok
          && ok.versions().getLast() != change.last()) {
        violation("the versions of a write are not in a row", change.source());
      }
      if (last != null && change.first() <= last.last()) {
        violation("two writes have version " + change.first(), last.source(), change.source());
      }
      if (logged != null && change.receipt() != null) {
        checkPositions(logged, change);
      }
      last = change;
      logged = change.receipt() == null ? logged : change;
    }
  }

  private void checkPositions(VersionedWrite one, VersionedWrite next) {
    Receipt lower = Objects.requireNonNull(one.receipt());
    Receipt higher = Objects.requireNonNull(next.receipt());
    if (lower.index() > higher.index() || lower.term() > higher.term()) {
      violation("versions and log positions contradict each other", one.source(), next.source());
    }
  }

  /// Reports versions of the shard that neither a known write nor one of unknown outcome can have
  /// taken. A write of several keys fits only a gap of at least its size.
  private void checkGaps() {
    List<Open> open =
        unknownWrites.in(log).stream()
            .map(change ->
                new Open(
                    change.size(),
                    unknownWrites
                        .before(change, log)
                        .and(new VersionRange(0, unknownWrites.unseenFrom(change, log)))))
            .filter(write -> !write.before.isEmpty())
            .sorted(Comparator.comparingLong(write -> write.before.from()))
            .toList();
    var sizes = new TreeSet<>(List.of(Long.MAX_VALUE));
    open.forEach(write -> sizes.add(write.left - 1));
    for (long size : sizes) {
      if (!areExplained(size, open)) {
        return;
      }
    }
  }

  /// Whether the writes of unknown outcome in `open` that have at most `size` keys can fill all
  /// gaps of at most `size` versions. If not, it records a violation for the first unfilled gap.
  private boolean areExplained(long size, List<Open> open) {
    List<Open> coming = open.stream().filter(write -> write.left <= size).toList();
    var fitting = new PriorityQueue<>(Comparator.<Open>comparingLong(write -> write.before.to()));
    int next = 0;
    for (Gap gap : log.gaps()) {
      if (gap.next() == null || gap.size() > size) {
        continue;
      }
      for (; next < coming.size() && coming.get(next).before.from() < gap.first(); next++) {
        fitting.add(coming.get(next));
      }
      long missing = gap.size() - unknownWrites.perhapsTaken(gap);
      long free = gap.first();
      while (missing > 0 && !fitting.isEmpty()) {
        Open write = fitting.remove();
        // If only scans have read its key, we do not know its shard. Then the write that overwrote
        // it can lie inside the gap too.
        long taken = Math.min(Math.min(missing, write.left), write.before.to() - free);
        if (taken > 0) {
          missing -= taken;
          free += taken;
          if (taken < write.left) {
            fitting.add(new Open(write.left - taken, write.before));
          }
        }
      }
      if (missing > 0) {
        violation(
            "versions %d to %d: no write can have taken %d of them"
                .formatted(gap.first(), gap.last(), missing),
            gap.next().source());
        return false;
      }
    }
    return true;
  }

  private void violation(String message, Operation... evidence) {
    violations.add(new Violation(NAME, "shard " + log.shard(), message, List.of(evidence)));
  }
}
