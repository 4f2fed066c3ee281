package io.ringhold.backup;

import com.google.common.collect.Comparators;
import io.ringhold.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Puts or deletes of one keyspace that are close in time.
///
/// @param peak the most changes that one slot of [LogSummary] has contributed
/// @param firstKey the lowest of the keys, and `lastKey` the highest
public record ChangeGroup(
    long fromMs, long untilMs, long changes, long peak, Bytes firstKey, Bytes lastKey) {
  static ChangeGroup of(long atMs, Bytes key) {
    return new ChangeGroup(atMs, atMs, 1, 1, key, key);
  }

  public Interval interval() {
    return Interval.ofMs(fromMs, untilMs);
  }

  /// Returns the longest prefix that all keys have and that is text, as `--prefix` needs it.
  public String prefix() {
    int length = Arrays.mismatch(firstKey.array(), lastKey.array());
    for (length = length < 0 ? firstKey.length() : length; ; length--) {
      if (firstKey.slice(0, length).text() instanceof String text
          && text.chars().noneMatch(Character::isISOControl)) {
        return text;
      }
    }
  }

  /// Returns the group of both, which have come from different slots.
  ChangeGroup followedBy(ChangeGroup other) {
    return with(other, Math.max(peak, other.peak));
  }

  /// Returns the group of both, which are of the same slot.
  ChangeGroup plus(ChangeGroup other) {
    return with(other, changes + other.changes);
  }

  private ChangeGroup with(ChangeGroup other, long newPeak) {
    return new ChangeGroup(
        Math.min(fromMs, other.fromMs),
        Math.max(untilMs, other.untilMs),
        changes + other.changes,
        newPeak,
        Comparators.min(firstKey, other.firstKey),
        Comparators.max(lastKey, other.lastKey));
  }

  Bytes encode() {
    var out =
        ByteBuffer.allocate(4 * Long.BYTES + Integer.BYTES + firstKey.length() + lastKey.length());
    out.putLong(fromMs).putLong(untilMs).putLong(changes).putLong(peak);
    out.putInt(firstKey.length()).put(firstKey.array()).put(lastKey.array());
    return Bytes.wrap(out.array());
  }

  static ChangeGroup decode(Bytes row) {
    var in = ByteBuffer.wrap(row.array());
    int keys = 4 * Long.BYTES + Integer.BYTES;
    int lastKey = keys + in.getInt(4 * Long.BYTES);
    return new ChangeGroup(
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        row.slice(keys, lastKey),
        row.slice(lastKey, row.length()));
  }
}
