package io.ringhold.server.raft.log;

/// Counts what a replica has applied since its last flush, to decide when the next one is due.
/// These entries must stay in the log, and be replayed after a restart before it can serve.
final class ReplayBacklog {
  /// A flush is due once at least 1,000 unflushed writes span at least 30 s. Slow, small writes
  /// take minutes to fill a memtable, and a new JVM would take many seconds to replay that many.
  private static final Limit SLOW_WRITES = new Limit(1_000, 30_000);

  /// A flush is also due once 10,000 or more writes span 5 s or more: 30 s would replay slowly.
  private static final Limit FAST_WRITES = new Limit(10_000, 5_000);

  /// A flush is due when both the count and the time span are reached, so that tables are not tiny.
  private record Limit(long writes, long spanMs) {}

  private long bytes;
  private long writes;
  private long firstAtMs;
  private long lastAtMs;

  /// @param entryWrites the number of writes in the entry, from one to thousands
  /// @param atMs the shard's time at the entry
  void add(long entryBytes, long entryWrites, long atMs) {
    firstAtMs = writes == 0 ? atMs : firstAtMs;
    lastAtMs = atMs;
    bytes += entryBytes;
    writes += entryWrites;
  }

  /// Whether the log entries since the last flush have this many bytes, even if they wrote little.
  boolean isTooLarge(long memtableBytesMax) {
    return bytes >= memtableBytesMax;
  }

  boolean isSlowToReplay() {
    return reaches(SLOW_WRITES) || reaches(FAST_WRITES);
  }

  private boolean reaches(Limit limit) {
    return writes >= limit.writes() && lastAtMs - firstAtMs >= limit.spanMs();
  }
}
