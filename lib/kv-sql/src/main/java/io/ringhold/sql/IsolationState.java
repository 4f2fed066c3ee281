package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// The part of an SQL [Cursor] that keeps a statement isolated across calls: its snapshot, the keys
/// matched for an atomic write, or why it writes row by row.
sealed interface IsolationState {
  record Nothing() implements IsolationState {}

  /// @param restarts how often the statement has begun again, because it had lost a snapshot
  record Snapshot(String text, int restarts) implements IsolationState {}

  /// The keys of the rows that have matched so far, none of which is written yet. The rows are read
  /// and checked again before the write, so a forged key changes no row that does not match.
  ///
  /// @param bytes the size of their keys and values, as they were read
  record Matches(List<Bytes> keys, long bytes) implements IsolationState {
    static final Matches NONE = new Matches(List.of(), 0);

    /// The most bytes of keys in a cursor. In Base64, more would not fit into a request.
    private static final int KEY_BYTES_MAX = 2 << 20;

    boolean fitsIntoCursor() {
      return keys.stream().mapToLong(Bytes::length).sum() <= KEY_BYTES_MAX;
    }
  }

  /// The statement will write row by row from the cursor's position. First it reads the rest of its
  /// rows, from `next` on, because any of them can show that it has a mistake.
  record Checking(Bytes next, NonAtomicReason why) implements IsolationState {}

  record RowByRow(NonAtomicReason why) implements IsolationState {}
}
