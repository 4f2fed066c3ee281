package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// What a transaction comes to. Once the anchor's shard has recorded one, each retry gets it.
public sealed interface Answer {
  /// @param timeMs of all its writes, in all shards
  /// @param found the keys that it read, without the absent ones
  record Committed(long timeMs, Map<Bytes, Value> found) implements Answer {
    public Committed {
      found = Collections.unmodifiableSortedMap(new TreeMap<>(found));
    }

    /// Of two parts together. The later time is not before the prepare of either.
    Committed and(Committed other) {
      var both = new TreeMap<>(found);
      both.putAll(other.found);
      return new Committed(Math.max(timeMs, other.timeMs), both);
    }
  }

  /// A condition on this key did not hold, and nothing was written. Others may have failed, too.
  ///
  /// @param version of the key's value, 0 when it had none
  record Failed(Bytes key, long version) implements Answer {}

  /// Of its keys and values.
  default long bytes() {
    return switch (this) {
      case Committed(var _, var found) ->
          found.entrySet().stream()
              .mapToLong(read -> read.getKey().length() + read.getValue().bytes().length())
              .sum();
      case Failed(var key, var _) -> key.length();
    };
  }
}
