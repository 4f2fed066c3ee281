package io.ringhold.storage;

import io.ringhold.storage.manifest.DurableState;

/// The term, index and time of an entry of the Raft log, which is a shard's write-ahead log.
///
/// @param timestampMs the log entry's own time, milliseconds since 1970
public record LogPosition(long term, long index, long timestampMs) {
  /// The position before the first log entry.
  public static final LogPosition ZERO = new LogPosition(0, 0, 0);

  static LogPosition of(DurableState state) {
    return new LogPosition(state.term(), state.index(), state.timestampMs());
  }
}
