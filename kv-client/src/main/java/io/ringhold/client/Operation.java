package io.ringhold.client;

import java.time.Duration;

/// A put or a delete of a batch. [Edit] has the other changes.
@SuppressWarnings("ArrayRecordComponent") // carried, never compared
public sealed interface Operation extends Mutation {
  static Operation put(byte[] key, byte[] value) {
    return new Put(key, value, Condition.NONE);
  }

  static Operation delete(byte[] key) {
    return new Delete(key, Condition.NONE);
  }

  @Override
  byte[] key();

  @Override
  Condition condition();

  /// @param ttl the time to live, rounded up to whole milliseconds; zero = no expiry
  record Put(byte[] key, byte[] value, Condition condition, Duration ttl) implements Operation {
    public Put(byte[] key, byte[] value, Condition condition) {
      this(key, value, condition, Duration.ZERO);
    }
  }

  record Delete(byte[] key, Condition condition) implements Operation {}
}
