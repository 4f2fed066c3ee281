package io.ringhold.verify.history;

import io.ringhold.client.Condition;
import io.ringhold.client.ReadLevel;
import java.util.List;

/// The request of a recorded [Operation], such as a put, get, batch or scan.
public sealed interface Action
    permits Action.Write, Action.Get, Action.Batch, Action.Scan, Action.Filler, Verb {
  /// A put or a delete of one key.
  sealed interface Write extends Action {
    String key();

    Condition condition();
  }

  /// @param value unique in the whole history
  /// @param ttlMs the time to live; 0 = no expiry
  record Put(String key, String value, Condition condition, long ttlMs) implements Write {
    public Put(String key, String value, Condition condition) {
      this(key, value, condition, 0);
    }
  }

  record Delete(String key, Condition condition) implements Write {}

  record Get(String key, ReadLevel level) implements Action {
    public Get(String key) {
      this(key, ReadLevel.LINEARIZABLE);
    }
  }

  /// Changes of one shard's keys that take place together or not at all. A batch over several
  /// shards is one of these for each of them.
  record Batch(List<Put> puts) implements Action {
    public Batch {
      puts = List.copyOf(puts);
    }
  }

  /// A scan of all keys with a prefix.
  record Scan(String prefix, boolean reverse) implements Action {}

  /// Writes to keys of one shard that are never read. They are recorded as they use up versions.
  record Filler(int writes) implements Action {}

  /// Returns the name of this kind of request in histories and reports.
  default String kind() {
    return switch (this) {
      case Put _ -> "put";
      case Delete _ -> "delete";
      case Get _ -> "get";
      case Batch _ -> "batch";
      case Scan _ -> "scan";
      case Filler _ -> "filler";
      case Verb verb -> verb.name().word();
    };
  }

  default boolean isWrite() {
    return switch (this) {
      case Write _, Batch _, Filler _ -> true;
      case Get _, Scan _ -> false;
      case Verb verb -> !verb.writes().isEmpty();
    };
  }
}
