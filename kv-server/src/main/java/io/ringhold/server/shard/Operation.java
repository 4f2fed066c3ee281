package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;

/// A put, delete or edit of one key in a write. Keys are storage keys: keyspace id and user key.
public sealed interface Operation {
  Bytes key();

  Condition condition();

  /// @param ttlMs the time to live, counted in the shard's own time; 0 means none
  /// @param keptExpiryMs the exact expiry, if it is taken over from the value that the condition
  ///   names; otherwise 0. Only a transaction can carry it into a log
  record Put(Bytes key, Bytes value, Condition condition, long ttlMs, long keptExpiryMs)
      implements Operation {
    public Put(Bytes key, Bytes value, Condition condition, long ttlMs) {
      this(key, value, condition, ttlMs, 0);
    }

    public Put(Bytes key, Bytes value, Condition condition) {
      this(key, value, condition, 0);
    }
  }

  record Delete(Bytes key, Condition condition) implements Operation {}

  /// A put that depends on the key's current value. It must be the only operation of its write.
  record Edit(Bytes key, ReadModifyWrite rewrite, Condition condition) implements Operation {}

  /// Returns the size of the value that the operation carries, or 0 if it carries none.
  default int valueBytes() {
    return switch (this) {
      case Put put -> put.value().length();
      case Edit(var _, ReadModifyWrite.Value(var value), var _) -> value.length();
      case Edit _, Delete _ -> 0;
    };
  }
}
