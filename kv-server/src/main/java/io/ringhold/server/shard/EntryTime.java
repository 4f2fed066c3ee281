package io.ringhold.server.shard;

/// The deterministic time at which a shard applies a log entry, with its clock uncertainty.
///
/// @param nowMs the shard's time, which is not ahead of the right one
/// @param latestMs the right time is not later than this
/// @param guardsWatermark whether clients with fast clocks are kept from raising the watermark of
///   [ClientSessions]. Replicas of older builds do not
record EntryTime(long nowMs, long latestMs, boolean guardsWatermark) {
  static EntryTime of(LogEntry entry, long beforeMs) {
    // Log time never runs backwards, whatever the clocks of successive leaders say.
    long nowMs = Math.max(beforeMs, entry.timestampMs());
    return entry.clocks() instanceof LogEntry.Clocks clocks
        ? new EntryTime(nowMs, Math.max(nowMs, entry.timestampMs() + clocks.doubtMs()), true)
        : new EntryTime(nowMs, nowMs, false);
  }

  long doubtMs() {
    return latestMs - nowMs;
  }
}
