package io.ringhold.verify.check;

import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Verb;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Pairs a write of a history with the consecutive versions that its keys got, so that the checker
/// can reconstruct the order of a shard's writes.
///
/// @param size the number of versions that it took
/// @param first the lowest of those versions; 0 if it is unknown
/// @param receipt null when the outcome is unknown
record VersionedWrite(Operation source, int size, long first, @Nullable Receipt receipt) {
  long last() {
    return first + size - 1;
  }

  boolean isKnown() {
    return first != 0;
  }

  /// Returns the shard that applied the write, or [KeyHistory#NOBODY] if that is unknown.
  int shard(Map<String, KeyHistory> keys) {
    return receipt != null
        ? receipt.shard()
        : writes(source.action()).stream()
            .map(write -> Objects.requireNonNull(keys.get(write.key())).shard())
            .max(Comparator.naturalOrder())
            .orElse(KeyHistory.NOBODY);
  }

  /// Returns the single-key puts and deletes of a put, delete or batch; empty for other actions.
  static List<? extends Action.Write> writes(Action action) {
    return switch (action) {
      case Action.Write write -> List.of(write);
      case Action.Batch(var puts) -> puts;
      case Action.Get _, Action.Scan _, Action.Filler _, Verb _ -> List.of();
    };
  }
}
