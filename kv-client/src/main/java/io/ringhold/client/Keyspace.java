package io.ringhold.client;

import org.jspecify.annotations.Nullable;

/// A part of the keys with a name and limits of its own.
///
/// @param keyBytesMax the largest key that is taken
/// @param valueBytesMax the largest value that is taken
/// @param used at the last count; null without a quota, and before the first count
/// @param full it has reached its quota: puts fail with `KEYSPACE_FULL`
public record Keyspace(
    String name,
    int id,
    int keyBytesMax,
    int valueBytesMax,
    Size quota,
    @Nullable Size used,
    boolean full) {
  /// In a quota, 0 means no limit.
  ///
  /// @param bytes of keys and values: one copy, not compressed
  public record Size(long bytes, long keys) {
    public static final Size NONE = new Size(0, 0);
  }

  /// What a keyspace takes; 0 leaves a limit as it is, or at the server's own for a new keyspace.
  public record Limits(int keyBytesMax, int valueBytesMax) {
    public static final Limits UNCHANGED = new Limits(0, 0);

    public Limits {
      if (keyBytesMax < 0 || valueBytesMax < 0) {
        throw new IllegalArgumentException("limits are 0 (unchanged) or more bytes");
      }
    }
  }
}
