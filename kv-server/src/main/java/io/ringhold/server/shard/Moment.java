package io.ringhold.server.shard;

/// The time at which a log entry is applied.
///
/// @param nowMs the shard's time, which is not ahead of the right one
/// @param latestMs the right time is not later than this
/// @param guardsWatermark whether clients with fast clocks are kept from raising the watermark of
///   [Sessions]. Replicas of older builds do not
record Moment(long nowMs, long latestMs, boolean guardsWatermark) {
  static Moment of(LogEntry entry, long beforeMs) {
    // Log time never runs backwards, whatever the clocks of successive leaders say.
    long nowMs = Math.max(beforeMs, entry.timestampMs());
    return entry.clocks() instanceof LogEntry.Clocks clocks
        ? new Moment(nowMs, Math.max(nowMs, entry.timestampMs() + clocks.doubtMs()), true)
        : new Moment(nowMs, nowMs, false);
  }

  long doubtMs() {
    return latestMs - nowMs;
  }
}
