package io.ringhold.backup;

import io.ringhold.api.backup.v1.ScanPart;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Picks from a backup and its log the parts that give one AVAILABLE keyspace at a moment, and says
/// up to when they are complete. Parts may be missing, and several processes may have written them.
///
/// It picks one unbroken chain, because only there a later part is sure to have the later values.
final class ScanPartChain {
  /// @param number that of a part with entries, counted in the order in which they were added
  private record Link(int number, @Nullable Link previous) {}

  /// The link before the first part of a chain.
  private static final Link START = new Link(-1, null);

  private final long untilMs;

  /// The parts of the log that end an unbroken chain, by their ids.
  private final Map<Long, Link> byId = new HashMap<>();

  private int parts;
  private Link backup = START;
  private long backupCompleteAtMs;
  private boolean isBackupTooNew;
  private boolean hasAllKeys;
  private Link best = START;
  private long completeAtMs;

  /// @param untilMs the latest write time to restore
  /// @param emptyAtMs a time at which the keyspace did not exist yet, or 0
  ScanPartChain(long untilMs, long emptyAtMs) {
    this.untilMs = untilMs;
    completeAtMs = emptyAtMs;
  }

  /// Adds the next part of the backup. Returns whether it got a number, so that it may be picked.
  ///
  /// @param assumedAtMs when the backup counts as complete, if its parts do not say that
  boolean addFromBackup(ScanPart part, long assumedAtMs) {
    isBackupTooNew |= isTooNew(part);
    if (isBackupTooNew) {
      return false;
    }
    hasAllKeys = true;
    backup = link(part, backup);
    backupCompleteAtMs = part.getCompleteAtMs();
    offer(backup, Math.max(backupCompleteAtMs, assumedAtMs));
    return part.getEntriesCount() > 0;
  }

  /// Adds the next part of the log. Returns whether it got a number, so that it may be picked.
  boolean addFromLog(ScanPart part) {
    if (isTooNew(part) || part.getPositionsCount() == 0) {
      return false;
    }
    Link previous;
    if (part.getPreviousUntilMs() == 0) {
      previous = START;
      hasAllKeys = true;
    } else {
      // The id comes first, because the times are from clocks that may differ by seconds.
      previous = byId.get(part.getPreviousId());
      if (previous == null && part.getPreviousUntilMs() <= backupCompleteAtMs) {
        previous = backup;
      }
    }
    Link link = link(part, previous == null ? START : previous);
    if (previous != null) {
      if (part.getId() != 0) {
        byId.put(part.getId(), link);
      }
      // After clocks were set back, the chain goes on with lower times.
      if (previous.number() == best.number()
          && part.getCompleteAtMs() >= backupCompleteAtMs
          && !SavedAvailable.isWithinDelay(part.getCompleteAtMs(), completeAtMs)) {
        completeAtMs = part.getCompleteAtMs();
      }
      offer(link, part.getCompleteAtMs());
    }
    return part.getEntriesCount() > 0;
  }

  /// A later part without entries is still of use: it shows that nothing has changed.
  private boolean isTooNew(ScanPart part) {
    return part.getEntriesCount() > 0 && part.getReadAtMs() > untilMs;
  }

  private Link link(ScanPart part, Link previous) {
    return part.getEntriesCount() == 0 ? previous : new Link(parts++, previous);
  }

  private void offer(Link end, long atMs) {
    if (atMs >= completeAtMs) {
      best = end;
      completeAtMs = atMs;
    }
  }

  /// Whether the parts begin with a pass over all keys, and not only with changes.
  boolean hasAllKeys() {
    return hasAllKeys;
  }

  /// The chain has every write that was acknowledged before this time. It is 0 if there is none.
  long completeAtMs() {
    return Math.min(completeAtMs, untilMs);
  }

  /// Returns the numbers of the parts of the chain that reaches furthest.
  BitSet numbers() {
    var numbers = new BitSet();
    for (Link link = best; link.previous() instanceof Link previous; link = previous) {
      numbers.set(link.number());
    }
    return numbers;
  }
}
