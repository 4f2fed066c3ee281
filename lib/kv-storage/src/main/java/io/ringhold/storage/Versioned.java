package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/// A value and the sequence of the put that wrote it.
///
/// @param expiresAtMs when the value expires, in ms since 1970, or [#NEVER]
public record Versioned(Bytes value, long version, long expiresAtMs) {
  public static final long NEVER = Entry.NEVER;

  public Versioned(Bytes value, long version) {
    this(value, version, NEVER);
  }

  static @Nullable Versioned of(Entry found) {
    return found.tombstone()
        ? null
        : new Versioned(Bytes.wrap(found.copyOfValue()), found.sequence(), found.expiresAtMs());
  }

  /// Returns `found`, or null if it has expired by `nowMs`.
  public static @Nullable Versioned living(@Nullable Versioned found, long nowMs) {
    return found == null || found.isExpired(nowMs) ? null : found;
  }

  public boolean isExpired(long nowMs) {
    return expiresAtMs <= nowMs;
  }
}
