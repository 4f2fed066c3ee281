package io.ringhold.server.raft.replica;

import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.group.ShardGroup;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Decides whether a checkpoint download is urgent: its replica takes no entries meanwhile, and the
/// shard may need it to commit. This only sets the speed, so a wrong result harms no data.
record FetchUrgency(RaftPeerClient peers) {
  /// Whether the shard lacks a majority until `fetchingNodes` end their download. Blocks briefly.
  ///
  /// @param index a voter counts towards the majority only if its log has reached this index
  boolean isUrgent(RaftMemberView view, Set<String> fetchingNodes, long index) throws IOException {
    List<Set<String>> halves = RaftVoters.halves(view.division().getRaftConf());
    List<String> voters = halves.stream().flatMap(Set::stream).distinct().toList();
    List<String> others =
        voters.stream().filter(voter -> !fetchingNodes.contains(ShardGroup.nodeOf(voter))).toList();
    if (others.size() == voters.size()) {
      return false;
    }
    List<String> asked = others.stream().filter(voter -> !voter.equals(view.peerId())).toList();
    Set<String> following = new HashSet<>();
    if (others.contains(view.peerId())) {
      following.add(view.peerId());
    }
    for (ElectionCandidate voter : peers.candidates(asked, view.shard())) {
      if (voter.lastIndex() >= index && !voter.hasLostLeader()) {
        following.add(voter.peerId());
      }
    }
    return !RaftVoters.majorityIn(halves, following);
  }
}
