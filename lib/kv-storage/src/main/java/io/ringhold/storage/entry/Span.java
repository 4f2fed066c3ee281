package io.ringhold.storage.entry;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The key bounds and direction of a cursor.
///
/// @param from the lower bound, inclusive
/// @param to the upper bound, exclusive, or null for none
@SuppressWarnings("ArrayRecordComponent") // carried, never compared
public record Span(byte[] from, byte @Nullable [] to, Way way) {
  public enum Way {
    ASCENDING,
    DESCENDING
  }

  public static Span all() {
    return new Span(new byte[0], null, Way.ASCENDING);
  }

  public boolean ascending() {
    return way == Way.ASCENDING;
  }

  public boolean startsBehind(byte[] key) {
    return Arrays.compareUnsigned(key, from) < 0;
  }

  public boolean endsBefore(byte[] key) {
    return to != null && Arrays.compareUnsigned(key, to) >= 0;
  }

  public boolean isEmpty() {
    return endsBefore(from);
  }

  /// Whether the key range from `first` to `last`, both included, overlaps this span's key range.
  public boolean touches(byte[] first, byte[] last) {
    return !startsBehind(last) && !endsBefore(first);
  }
}
