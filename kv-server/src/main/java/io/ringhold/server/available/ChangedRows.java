package io.ringhold.server.available;

import io.ringhold.available.ChangePosition.Mark;
import io.ringhold.available.Reply;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Snapshot;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the keys of one replica that have changed, by the sequence numbers of their rows. It reads
/// only the memtables and the tables that have newer writes, so a write costs nothing extra.
///
/// @param siblings the prefix of the rows that hold the siblings of a key
/// @param removals the prefix of the expiring rows that stand for removed keys
record ChangedRows(Bytes siblings, Bytes removals) {
  /// A mark is trusted for an hour less than this, in case the node's clock was set meanwhile.
  static final Duration REMOVALS_KEPT = Duration.ofHours(25);

  private static final Duration MARK_AGE_MAX = REMOVALS_KEPT.minusHours(1);

  // The event loop lists a page in one task, so these limits bound how long other requests wait.
  private static final int KEYS_MAX = 1_024;
  private static final long READ_BYTES_MAX = 4 * Reply.Page.BYTES;

  Reply.Changes list(Snapshot whole, Mark after, Bytes from, long nowMs) {
    var now = new Mark(whole.sequence(), nowMs);
    // A disk that was set back gives its sequence numbers to other writes.
    Mark known = after.sequence() <= now.sequence() ? after : Mark.NONE;
    boolean hasAllRemovals = Math.abs(nowMs - known.atMs()) <= MARK_AGE_MAX.toMillis();
    if (known.sequence() == now.sequence()) {
      return new Reply.Changes(List.of(), null, now, !known.equals(Mark.NONE));
    }
    NavigableSet<Bytes> keys = new TreeSet<>();
    try (Snapshot newer = whole.withoutTablesUpTo(known.sequence())) {
      Bytes next = collect(newer, siblings, new KeyRange(from, null), known, keys);
      next = collect(newer, removals, new KeyRange(from, next), known, keys);
      return new Reply.Changes(
          List.copyOf(next == null ? keys : keys.headSet(next)), next, now, hasAllRemovals);
    }
  }

  /// Adds the changed keys of a range to `keys`, and returns the key before which it has stopped.
  private static @Nullable Bytes collect(
      Snapshot newer, Bytes prefix, KeyRange range, Mark after, Collection<Bytes> keys) {
    Bytes end = range.to() instanceof Bytes to ? prefix.concat(to) : prefix.successorOfPrefix();
    var rows = new KeyRange(prefix.concat(range.from()), end);
    int found = 0;
    long foundBytes = 0;
    long readBytes = 0;
    try (Cursor cursor = newer.scan(rows, Direction.FORWARD)) {
      while (cursor.next()) {
        if (found == KEYS_MAX || foundBytes > Reply.Page.BYTES || readBytes > READ_BYTES_MAX) {
          return keyAt(cursor, prefix);
        }
        long bytes = (long) cursor.current().keyLength() + cursor.current().valueLength();
        readBytes += bytes;
        if (cursor.version() > after.sequence()) {
          keys.add(keyAt(cursor, prefix));
          found++;
          foundBytes += bytes;
        }
      }
    }
    return range.to();
  }

  private static Bytes keyAt(Cursor cursor, Bytes prefix) {
    Bytes row = cursor.key();
    return row.slice(prefix.length(), row.length());
  }
}
