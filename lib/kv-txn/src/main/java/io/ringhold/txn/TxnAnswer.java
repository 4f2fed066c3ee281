package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A shard's vote or a transaction's result. Once recorded at the anchor, each retry gets it.
public sealed interface TxnAnswer {
  /// @param timeMs the commit time of all writes, in all shards
  /// @param found the values read, without absent keys; null if they were too large to record
  record Committed(long timeMs, @Nullable Map<Bytes, Value> found) implements TxnAnswer {
    static final Committed NO_VOTES = new Committed(Long.MIN_VALUE, Map.of());

    public Committed {
      found = found == null ? null : Collections.unmodifiableSortedMap(new TreeMap<>(found));
    }

    /// Combines the votes of two shards: their reads together, and the later of their times.
    Committed and(Committed other) {
      long laterMs = Math.max(timeMs, other.timeMs);
      if (found == null || other.found == null) {
        return new Committed(laterMs, null);
      }
      var both = new TreeMap<>(found);
      both.putAll(other.found);
      return new Committed(laterMs, both);
    }

    /// Returns this result as it is stored for retries: without the values read, if too large.
    Committed recorded(TxnLimits limits) {
      return bytes() > limits.recordedBytes() ? new Committed(timeMs, null) : this;
    }
  }

  /// Nothing was written, because of this key. Others may have failed, too.
  ///
  /// @param place the index of the condition among those of the key, or one of the constants
  /// @param version the version of the key's value, 0 if it had none
  record Failed(Bytes key, int place, long version) implements TxnAnswer {
    /// The `place` of a failed write to a lease with attached keys: it would delete them unlocked.
    public static final int ENDS_A_LEASE = -1;

    /// The `place` of a failed edit, such as an increment, that cannot be applied to the key's
    /// value. The `version` field then holds the shard's code for the cause.
    public static final int CANNOT_EDIT = -2;
  }

  default IntentResolution resolution() {
    return this instanceof Committed(var timeMs, var _)
        ? new IntentResolution.Committed(timeMs)
        : new IntentResolution.Aborted();
  }

  /// Returns the total size of the keys and values in this answer.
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
