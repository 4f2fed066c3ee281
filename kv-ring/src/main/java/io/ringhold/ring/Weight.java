package io.ringhold.ring;

import java.util.List;

/// What a shard costs the nodes that hold it.
///
/// @param bytes of each replica
/// @param reads a second
/// @param writes a second
public record Weight(long bytes, long reads, long writes) {
  /// The requests a second that it puts on a node. A follower stores each write but talks to no
  /// client, which counts as half.
  ///
  /// @param replicas of the shard, the leader first
  public long loadOn(String node, List<String> replicas) {
    int place = replicas.indexOf(node);
    if (place < 0) {
      return 0;
    }
    return place == 0 ? reads + writes : writes / 2;
  }
}
