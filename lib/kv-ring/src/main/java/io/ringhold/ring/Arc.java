package io.ringhold.ring;

/// A contiguous range of the ring of key hashes, such as the one that a shard owns.
///
/// @param start its first hash, as an unsigned number
/// @param end the first hash after it; 0 for the end of the ring
public record Arc(long start, long end) {
  public static final Arc ALL = new Arc(0, 0);

  public boolean contains(long hash) {
    return Long.compareUnsigned(hash, start) >= 0
        && (end == 0 || Long.compareUnsigned(hash, end) < 0);
  }

  public boolean covers(Arc other) {
    return Long.compareUnsigned(other.start, start) >= 0
        && (end == 0 || (other.end != 0 && Long.compareUnsigned(other.end, end) <= 0));
  }

  /// Returns the fraction of the ring that this arc covers, from 0 to 1.
  public double share() {
    double length = (end - start) >>> 1;
    return this.equals(ALL) ? 1 : length / 0x1p63;
  }

  /// Returns the hash that lies about `parts / of` of the way through this arc, to split it there.
  public long behind(int parts, int of) {
    return start + parts * Long.divideUnsigned(end - start - 1, of) + 1;
  }

  /// Returns the part of this hash range before `border`, exclusive.
  public Arc before(long border) {
    return new Arc(start, border);
  }

  /// Returns the part of this hash range from `border` on, inclusive.
  public Arc from(long border) {
    return new Arc(border, end);
  }
}
