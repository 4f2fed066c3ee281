package io.ringhold.server.routing;

import io.ringhold.ring.Sharding;

/// Maps keys to shards and shards to a [Route], and learns from the leader hints of other nodes.
public interface Routes {
  Sharding sharding();

  /// Returns the route to a shard's leader. If `forwarded` is set, it never leads to another node.
  Route forWrite(int shard, boolean forwarded);

  /// Returns the route to any replica of a shard, preferably the local one.
  Route forRead(int shard, boolean forwarded);

  /// Records the leader of a shard, as another node has named it.
  void leaderIs(int shard, String node);

  /// Records that a node could not serve a shard, so that another replica is asked next.
  void couldNotAnswer(int shard, String node);
}
