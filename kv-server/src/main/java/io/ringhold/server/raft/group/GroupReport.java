package io.ringhold.server.raft.group;

import java.util.List;
import java.util.OptionalLong;

/// A leader's report of the voters and caught-up followers of its Raft group, all as peer ids.
public sealed interface GroupReport {
  /// The report of a node that does not lead the group, or whose leadership no majority confirms.
  record Unconfirmed(String why) implements GroupReport {}

  /// @param changing whether a change of the voters is under way or not yet committed
  /// @param inReach followers that answer at once and have nearly caught up
  /// @param bytes see [io.ringhold.server.shard.ShardMachine#bytes]
  /// @param fence the lowest epoch whose requests can still change the voters. It is 0 while a
  ///   replica joins, and empty if the leader runs an older build
  record Confirmed(
      List<String> voters,
      boolean changing,
      List<String> inReach,
      OptionalLong bytes,
      OptionalLong fence)
      implements GroupReport {}
}
