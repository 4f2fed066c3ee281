package io.ringhold.server.raft.group;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Asks the nodes that share shards with this one for their [PeerStatus].
///
/// @param self the peer id of this node
public record PeerStatusPoller(
    String self, RaftPeerClient peers, PeerDisks disks, PeerBacklogs backlogs) {
  /// Asks each voter and follower for its status, without waiting for the answers.
  ///
  /// @param votersByShard the voters' peer ids, for each shard that this node holds
  /// @param followers the peer ids of all replicas that this node sends entries to, voters or not
  public void poll(Map<Integer, List<String>> votersByShard, Collection<String> followers) {
    Set<String> others = new HashSet<>(followers);
    votersByShard.values().forEach(others::addAll);
    others.remove(self);
    disks.keepOnly(others, votersByShard);
    backlogs.forgetOld();
    for (String peer : others) {
      var _ =
          peers
              .status(peer)
              .whenComplete((status, _) -> {
                disks.note(peer, status == null ? null : status.disk());
                backlogs.note(peer, status == null ? List.of() : status.backlogs());
              });
    }
  }
}
