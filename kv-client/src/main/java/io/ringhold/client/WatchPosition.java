package io.ringhold.client;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// How far a watch has come: a version for each arc of the ring, by the start of the arc.
record WatchPosition(NavigableMap<Long, Long> versions) {
  /// Parses Base64 of pairs (start of a hash range, version reached in it), followed by a checksum.
  static WatchPosition parse(String text) {
    NavigableMap<Long, Long> versions = new TreeMap<>(Long::compareUnsigned);
    var bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
    while (bytes.remaining() > 2 * Long.BYTES) {
      versions.put(bytes.getLong(), bytes.getLong());
    }
    return new WatchPosition(versions);
  }

  /// Whether this position is at or past `other` for every hash, even if their shards differ.
  boolean hasReached(WatchPosition other) {
    return Stream.concat(versions.keySet().stream(), other.versions.keySet().stream())
        .allMatch(hash -> versionAt(hash) >= other.versionAt(hash));
  }

  private long versionAt(long hash) {
    var arc = versions.floorEntry(hash);
    return arc == null ? 0 : arc.getValue();
  }
}
