package io.ringhold.client;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A key that exists, with its value.
///
/// @param version the sequence number, within the key's shard, of the write that made the value
/// @param expiresAt when the value expires; null = never
/// @param siblings in an AVAILABLE keyspace, the further values of the key. The version is 0 there
@SuppressWarnings("ArrayRecordComponent") // compared by content below
public record Entry(
    byte[] key, byte[] value, long version, @Nullable Instant expiresAt, List<byte[]> siblings) {
  public Entry(byte[] key, byte[] value, long version, @Nullable Instant expiresAt) {
    this(key, value, version, expiresAt, List.of());
  }

  public Entry(byte[] key, byte[] value, long version) {
    this(key, value, version, null);
  }

  /// Returns the value, followed by its siblings.
  public List<byte[]> values() {
    return Stream.concat(Stream.of(value), siblings.stream()).toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Entry entry
        && version == entry.version
        && Objects.equals(expiresAt, entry.expiresAt)
        && Arrays.equals(key, entry.key)
        && Arrays.deepEquals(values().toArray(), entry.values().toArray());
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(key) + Long.hashCode(version);
  }
}
