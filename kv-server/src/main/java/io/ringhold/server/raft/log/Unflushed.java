package io.ringhold.server.raft.log;

/// The entries that a replica has applied since its last flush. It must keep them in its log, and
/// apply them again after a restart, before it can serve.
final class Unflushed {
  private static final long BYTES_MAX = 24L * 1024 * 1024;

  /// Small entries take minutes to reach [#BYTES_MAX], and a new JVM takes many seconds to apply
  /// that many. Both limits must be reached, or a busy or a quiet shard would make tiny tables.
  private static final int ENTRIES_MAX = 1_000;

  private static final long SPAN_MS_MAX = 30_000;

  private long bytes;
  private int entries;
  private long firstAtMs;
  private long lastAtMs;

  /// @param atMs the shard's time
  void add(long entryBytes, long atMs) {
    bytes += entryBytes;
    firstAtMs = entries++ == 0 ? atMs : firstAtMs;
    lastAtMs = atMs;
  }

  boolean isTooLarge() {
    return bytes >= BYTES_MAX;
  }

  boolean isSlowToReplay() {
    return entries >= ENTRIES_MAX && lastAtMs - firstAtMs >= SPAN_MS_MAX;
  }
}
