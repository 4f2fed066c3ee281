package io.ringhold.verify.history;

import io.ringhold.client.Condition;
import io.ringhold.client.ReadLevel;
import java.util.List;

/// The request of a recorded [Operation], such as a put, get, batch or scan.
public sealed interface Action
    permits Action.Write, Action.Get, Action.Batch, Action.Scan, Action.Filler, Verb {
  /// One key changes.
  sealed interface Write extends Action {
    String key();

    Condition condition();
  }

  /// @param value unique in the whole history
  /// @param ttlMs for how long it is to be seen; 0 = for ever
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

  /// All keys with a prefix, in order.
  record Scan(String prefix, boolean reverse) implements Action {}

  /// Changes of one shard's keys that nobody ever reads. They are told because they use up versions
  /// of the shard.
  record Filler(int writes) implements Action {}

  /// The word for it in histories and reports.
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
