package io.ringhold.server.routing;

import io.ringhold.ring.Sharding;

/// Maps keys to shards and shards to a [Route], and learns from the leader hints of other nodes.
public interface Routes {
  Sharding sharding();

  /// To the leader.
  ///
  /// @param forwarded whether the request must end here
  Route forWrite(int shard, boolean forwarded);

  /// To any replica.
  Route forRead(int shard, boolean forwarded);

  /// Another node named the leader of a shard.
  void leaderIs(int shard, String node);

  /// The node that was asked for a shard could not answer: ask another replica next.
  void couldNotAnswer(int shard, String node);
}
