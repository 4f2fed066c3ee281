package io.ringhold.server.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// The resume token of a watch: the version reached in each arc of the hash ring. Both halves of a
/// split shard count on from the same version, so a position stays valid. The Java client's mirror
/// reads these versions, so their encoding must stay as it is.
final class WatchResumeToken {
  private static final int ARC_BYTES = 2 * Long.BYTES;

  /// The version that marks a hash range as not watched. It is the maximum, so that a client that
  /// waits until its token has reached another token in every range never waits for this one.
  private static final long NOT_FOLLOWED = Long.MAX_VALUE;

  private final String scope;
  private final NavigableMap<Long, Long> versionByStart = new TreeMap<>(Long::compareUnsigned);

  /// @param scope identifies the cluster and keyspace; a token made for another scope is refused
  WatchResumeToken(String scope) {
    this.scope = scope;
  }

  /// Initializes a new token with version 0 for the whole hash ring; [#advance] sets the real ones.
  void beginEmpty() {
    versionByStart.put(0L, 0L);
  }

  void decode(String text) {
    try {
      ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
      while (in.remaining() > ARC_BYTES) {
        versionByStart.put(in.getLong(), in.getLong());
      }
    } catch (IllegalArgumentException _) {
      // The check below rejects text that is not base64.
    }
    if (!versionByStart.containsKey(0L) || !encode().equals(text)) {
      throw Errors.invalid(
          "INVALID_POSITION",
          "the position is damaged, or belongs to another cluster or keyspace. Start again from now, and then read the keys");
    }
  }

  String encode() {
    ByteBuffer out = ByteBuffer.allocate(versionByStart.size() * ARC_BYTES + Integer.BYTES);
    versionByStart.forEach((start, version) -> out.putLong(start).putLong(version));
    var checksum = new CRC32C();
    checksum.update(scope.getBytes(UTF_8));
    checksum.update(out.array());
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(out.putInt((int) checksum.getValue()).array());
  }

  /// Gives each new shard the version of the shard that it was split from.
  void divide(Sharding sharding) {
    sharding.starts().forEach(start -> versionByStart.put(start, versionAt(start)));
    if (versionByStart.size() > sharding.shards()) {
      throw unknownSplit();
    }
  }

  /// Keeps only the version of the hash range `arc`, and marks the rest of the ring as unwatched.
  void narrowTo(Arc arc) {
    if (versionByStart.higherKey(arc.start()) instanceof Long next && arc.contains(next)) {
      throw unknownSplit();
    }
    long version = versionAt(arc.start());
    versionByStart.clear();
    versionByStart.put(0L, NOT_FOLLOWED);
    versionByStart.put(arc.end(), NOT_FOLLOWED);
    versionByStart.put(arc.start(), version);
  }

  boolean isNarrow() {
    return versionByStart.containsValue(NOT_FOLLOWED);
  }

  /// Throws unless the token has a version for every shard that can hold the watched keys.
  ///
  /// @param hash the hash that all watched keys share, or empty if they can be in any shard
  void requireFollowed(OptionalLong hash) {
    if (hash.isPresent() ? versionAt(hash.getAsLong()) == NOT_FOLLOWED : isNarrow()) {
      throw Errors.invalid(
          "INVALID_POSITION",
          "the position is from a watch of one key or {tag}, and says nothing about the shards of these keys. Start again from now, and then read the keys");
    }
  }

  private long versionAt(long hash) {
    return requireNonNull(versionByStart.floorEntry(hash)).getValue();
  }

  private static Failure unknownSplit() {
    return Errors.notReady("this node has not heard of the last split of a shard yet");
  }

  long of(Arc arc) {
    return requireNonNull(versionByStart.get(arc.start()));
  }

  void advance(Arc arc, long version) {
    versionByStart.put(arc.start(), version);
  }
}
