package io.ringhold.verify.check;

import java.util.NavigableMap;

/// A half-open range of a shard's states, each identified by its newest version.
///
/// @param from the first of them
/// @param to the first behind them
record VersionRange(long from, long to) {
  static final VersionRange ALL = new VersionRange(0, Long.MAX_VALUE);
  private static final VersionRange NONE = new VersionRange(0, 0);

  boolean isEmpty() {
    return from >= to;
  }

  VersionRange and(VersionRange other) {
    return new VersionRange(Math.max(from, other.from), Math.min(to, other.to));
  }

  /// Those in which a key has a value of this version: with all that was written together with it,
  /// and nothing of what replaced it.
  static VersionRange showing(KeyHistory key, long version) {
    KeyOperation.Write write = key.writes().get(version);
    var next = key.writes().higherEntry(version);
    return new VersionRange(
        write == null ? version : write.change().last(),
        next == null ? Long.MAX_VALUE : next.getValue().change().first());
  }

  /// Those from `since` on in which a key has no value. If the key comes and goes, there are more
  /// of them than there really were: so a checker may miss something, but accuses nobody wrongly.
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
