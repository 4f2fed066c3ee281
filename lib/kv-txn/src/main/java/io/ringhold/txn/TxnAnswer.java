package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A shard's vote or a transaction's result. Once recorded at the anchor, each retry gets it.
public sealed interface TxnAnswer {
  /// @param timeMs of all its writes, in all shards
  /// @param found the keys that it read, without the absent ones. Null if they were too large to be
  ///   recorded
  record Committed(long timeMs, @Nullable Map<Bytes, Value> found) implements TxnAnswer {
    static final Committed NO_VOTES = new Committed(Long.MIN_VALUE, Map.of());

    public Committed {
      found = found == null ? null : Collections.unmodifiableSortedMap(new TreeMap<>(found));
    }

    /// Of two parts together. The later time is not before the prepare of either.
    Committed and(Committed other) {
      long laterMs = Math.max(timeMs, other.timeMs);
      if (found == null || other.found == null) {
        return new Committed(laterMs, null);
      }
      var both = new TreeMap<>(found);
      both.putAll(other.found);
      return new Committed(laterMs, both);
    }

    /// What a shard records of it. Without this limit, reads could fill the disk.
    Committed recorded(TxnLimits limits) {
      return bytes() > limits.recordedBytes() ? new Committed(timeMs, null) : this;
    }
  }

  /// Nothing was written, because of this key. Others may have failed, too.
  ///
  /// @param place of the condition among those of the key, or one of the constants
  /// @param version of the key's value, 0 when it had none
  record Failed(Bytes key, int place, long version) implements TxnAnswer {
    /// The write of the key would delete the keys that are attached to it, which it has not locked.
    public static final int ENDS_A_LEASE = -1;

    /// The edit of the key is [TxnWrite.Impossible]. The cause stands in place of the version.
    public static final int CANNOT_EDIT = -2;
  }

  default IntentResolution resolution() {
    return this instanceof Committed(var timeMs, var _)
        ? new IntentResolution.Committed(timeMs)
        : new IntentResolution.Aborted();
  }

  /// Of its keys and values.
  default long bytes() {
    return switch (this) {
      case Committed(var _, var found) ->
          found == null
              ? 0
              : found.entrySet().stream()
                  .mapToLong(read -> read.getKey().length() + read.getValue().bytes().length())
                  .sum();
      case Failed failed -> failed.key().length();
    };
  }
}
