package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.Comparator;

/// The key range and direction of a scan of an AVAILABLE keyspace.
///
/// @param reverse the last key comes first
public record Range(KeyRange keys, boolean reverse) {
  static final Range ALL = new Range(KeyRange.all(), false);

  /// Returns the rest of the range from this key on, inclusive, in the direction of the scan.
  public Range startingAt(Bytes key) {
    return new Range(
        reverse ? new KeyRange(keys.from(), key.next()) : new KeyRange(key, keys.to()), reverse);
  }

  Comparator<Bytes> order() {
    return reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
  }
}
