package io.ringhold.client;

import java.time.Duration;

/// An increment or a change of the time to live in a batch, which can write that key only once.
@SuppressWarnings("ArrayRecordComponent") // carried, never compared
public sealed interface Edit extends Mutation {
  static Edit increment(byte[] key, long by) {
    return new Increment(key, by, Condition.NONE, Duration.ZERO);
  }

  /// @param ttl the new time to live, which must be above zero
  static Edit expire(byte[] key, Duration ttl) {
    return new SetTtl(key, WriteOption.ttl(ttl).ttl, Condition.NONE);
  }

  static Edit persist(byte[] key) {
    return new SetTtl(key, Duration.ZERO, Condition.NONE);
  }

  /// Adds to a number in decimal text. A missing key counts as 0.
  ///
  /// @param ttlIfNew the time to live if this creates the key; zero = no expiry
  record Increment(byte[] key, long by, Condition condition, Duration ttlIfNew) implements Edit {}

  /// Changes only a key's time to live. For a missing key, the batch fails with `NO_SUCH_KEY`.
  ///
  /// @param ttl the new time to live; zero = no expiry
  record SetTtl(byte[] key, Duration ttl, Condition condition) implements Edit {}
}
