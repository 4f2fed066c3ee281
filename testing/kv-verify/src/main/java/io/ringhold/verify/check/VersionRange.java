package io.ringhold.verify.check;

import java.util.NavigableMap;

/// A half-open range of a shard's states, each identified by its newest version.
///
/// @param from the first state of the range
/// @param to the first state after the range
record VersionRange(long from, long to) {
  static final VersionRange ALL = new VersionRange(0, Long.MAX_VALUE);
  private static final VersionRange NONE = new VersionRange(0, 0);

  boolean isEmpty() {
    return from >= to;
  }

  VersionRange and(VersionRange other) {
    return new VersionRange(Math.max(from, other.from), Math.min(to, other.to));
  }

  /// Returns the range of shard versions during which a key had this version: from the write that
  /// made it until the write that replaced it.
  static VersionRange showing(KeyHistory key, long version) {
    KeyOperation.Write write = key.writes().get(version);
    var next = key.writes().higherEntry(version);
    return new VersionRange(
        write == null ? version : write.change().last(),
        next == null ? Long.MAX_VALUE : next.getValue().change().first());
  }

  /// Returns a range that covers all shard versions from `since` on at which the key may have had
  /// no value. It may be too wide, so a checker may miss a violation but reports no false one.
  static VersionRange without(KeyHistory key, long since) {
    NavigableMap<Long, KeyOperation.Write> writes = key.writes();
    var now = writes.floorEntry(since);
    if (key.mayVanish() || writes.isEmpty()) {
      return ALL;
    }
    KeyOperation.Write last = writes.lastEntry().getValue();
    long to = last.value() == null ? Long.MAX_VALUE : last.change().first();
    return now == null
        ? new VersionRange(0, to)
        : writes.tailMap(now.getKey(), true).values().stream()
            .filter(write -> write.value() == null)
            .findFirst()
            .map(deletion -> new VersionRange(deletion.version(), to))
            .orElse(NONE);
  }
}
