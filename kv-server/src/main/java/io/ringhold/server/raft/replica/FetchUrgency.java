package io.ringhold.server.raft.replica;

import io.ringhold.server.raft.group.Candidate;
import io.ringhold.server.raft.group.Peers;
import io.ringhold.server.raft.group.Seat;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.group.VotersOf;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds out whether a shard can commit without the replicas that fetch its state. They take no
/// entries meanwhile. The answer only decides how fast they fetch, so a wrong one harms no data.
record FetchUrgency(Peers peers) {
  /// Whether the shard takes no write until one of these nodes has its state. Blocks for a moment.
  ///
  /// @param index that a voter's log must have reached, or else it is far behind as well
  boolean isUrgent(Seat seat, Set<String> fetchingNodes, long index) throws IOException {
    List<Set<String>> halves = VotersOf.halves(seat.division().getRaftConf());
    List<String> voters = halves.stream().flatMap(Set::stream).distinct().toList();
    List<String> others =
        voters.stream().filter(voter -> !fetchingNodes.contains(ShardGroup.nodeOf(voter))).toList();
    if (others.size() == voters.size()) {
      return false;
    }
    List<String> asked = others.stream().filter(voter -> !voter.equals(seat.peerId())).toList();
    Set<String> following = new HashSet<>();
    if (others.contains(seat.peerId())) {
      following.add(seat.peerId());
    }
    for (Candidate voter : peers.candidates(asked, seat.shard())) {
      if (voter.lastIndex() >= index && !voter.hasLostLeader()) {
        following.add(voter.peerId());
      }
    }
    return !VotersOf.majorityIn(halves, following);
  }
}
