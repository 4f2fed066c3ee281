package io.ringhold.server.cluster;

import java.util.Map;
import java.util.OptionalLong;

/// A node's cumulative CPU time and write counts. Two reports show how busy it was in between.
///
/// @param busyNanos the processor time of its process, divided by the number of its processors
/// @param processors the number of its processors, or 0 if it runs a build that does not say
/// @param diskWaitNanos the time that its slow reads have waited for the disk, added up
/// @param led the shards that it leads, without the meta group
public record NodeLoad(
    long busyNanos, int processors, long diskWaitNanos, Map<Integer, Shard> led) {
  /// @param entries the log entries that the shard has applied so far
  /// @param writes the writes in those entries
  /// @param border see [RequestRates#border]
  public record Shard(long entries, long writes, long readsPerSecond, OptionalLong border) {}
}
