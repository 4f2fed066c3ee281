package io.ringhold.server.cluster;

import java.util.Map;
import java.util.OptionalLong;

/// How much work a node has done. The difference between two reports shows how busy it was.
///
/// @param busyNanos the processor time of its process, divided by the number of its processors
/// @param led the shards that it leads, without the meta group
public record NodeLoad(long busyNanos, Map<Integer, Shard> led) {
  /// @param entries the log entries that the shard has applied so far
  /// @param writes the writes in those entries
  /// @param border see [Demand#border]
  public record Shard(long entries, long writes, long readsPerSecond, OptionalLong border) {}
}
