package io.ringhold.server.raft.group;

import java.util.List;

/// What a node tells the nodes with which it shares shards, about twice a second.
///
/// @param backlogs one for each of its open replicas
public record PeerStatus(DiskRoom disk, List<ReplicaBacklog> backlogs) {
  /// A node of an older build tells nothing.
  public static final PeerStatus NOTHING = new PeerStatus(DiskRoom.ROOM, List.of());
}
