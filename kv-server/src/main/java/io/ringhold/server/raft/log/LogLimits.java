package io.ringhold.server.raft.log;

import java.util.function.LongSupplier;

/// The limits on the disk space and the heap that all Raft logs of a node take together.
///
/// @param spareDiskBytes the free space above the node's reserve. It must not block
/// @param entries how many entries the logs may hold together
public record LogLimits(LongSupplier spareDiskBytes, long entries) {
  /// The log size that a replica may keep however small its shard or its disk is. A copy has fixed
  /// costs, and a shard must be able to move away from a full disk.
  public static final long BYTES_MIN = 64L << 20;

  /// The heap that Ratis uses for the position and the term of each entry, whatever its size.
  static final long HEAP_BYTES_PER_ENTRY = 320;

  private static final int HEAP_SHARE = 8;

  /// Returns how many log entries fit into an eighth of this heap, at [#HEAP_BYTES_PER_ENTRY] each.
  public static long entriesFor(long heapBytes) {
    return heapBytes / HEAP_SHARE / HEAP_BYTES_PER_ENTRY;
  }

  /// Returns the budget of all logs: the configured `entries`, and half of the disk space that
  /// would be spare without the logs. The other half is for tables, which grow meanwhile.
  ///
  /// @param logBytes the current size of all logs
  public LogBudget budget(long logBytes) {
    return new LogBudget(Math.max(0, spareDiskBytes.getAsLong() + logBytes) / 2, entries);
  }
}
