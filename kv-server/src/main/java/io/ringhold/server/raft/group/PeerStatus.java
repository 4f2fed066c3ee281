package io.ringhold.server.raft.group;

import java.util.List;

/// What a node tells the nodes with which it shares shards, about twice a second.
///
/// @param backlogs one for each of its open replicas
public record PeerStatus(DiskRoom disk, List<ReplicaBacklog> backlogs) {
  /// The status assumed for an older build: its disk has room, and it asks nothing of its peers.
  public static final PeerStatus NOTHING = new PeerStatus(DiskRoom.ROOM, List.of());
}
