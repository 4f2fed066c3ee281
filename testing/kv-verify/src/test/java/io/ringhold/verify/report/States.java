package io.ringhold.verify.report;

import io.ringhold.client.ClusterState;
import io.ringhold.client.ClusterState.Member;
import io.ringhold.client.ClusterState.MemberState;
import io.ringhold.client.Move;
import java.util.List;
import java.util.stream.IntStream;

/// What a cluster of three shards says of itself.
final class States {
  private static final List<String> ABC = List.of("a", "b", "c");

  private States() {}

  /// Three nodes that have a replica of each shard.
  static ClusterState state(long epoch) {
    return state(epoch, members(), ABC, List.of());
  }

  static List<Member> members() {
    return ABC.stream().map(node -> member(node, node + "1", MemberState.ACTIVE)).toList();
  }

  static Member member(String node, String disk, MemberState state) {
    return new Member(node, disk, "", "", "", "", 1, state, 3);
  }

  /// @param voters of every shard
  static ClusterState state(
      long epoch, List<Member> members, List<String> voters, List<Move> moves) {
    return new ClusterState(
        "verify",
        "id",
        epoch,
        1,
        3,
        members,
        IntStream.range(0, 3).mapToObj(shard -> new ClusterState.Placed(shard, voters)).toList(),
        ABC,
        "a",
        List.of(),
        moves,
        false,
        1,
        0);
  }
}
