package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;

/// A put, delete or edit of one key in a write. Keys are storage keys: keyspace id and user key.
public sealed interface Operation {
  Bytes key();

  Condition condition();

  /// @param ttlMs the value is seen for so long, counted in the shard's own time; 0 = for ever
  /// @param keptExpiryMs the exact end of that time, if it is taken over from the value that the
  ///   condition names; otherwise 0. Only a transaction can carry it into a log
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

  /// A put that depends on what the key holds. Only for a write of one operation.
  record Edit(Bytes key, ReadModifyWrite rewrite, Condition condition) implements Operation {}

  /// Of the value that it carries.
  default int valueBytes() {
    return switch (this) {
      case Put put -> put.value().length();
      case Edit(var _, ReadModifyWrite.Value(var value), var _) -> value.length();
      case Edit _, Delete _ -> 0;
    };
  }
}
