package io.ringhold.server.raft.group;

import io.ringhold.server.disk.DiskUse;
import java.util.Set;

/// What a node tells the other voters of its shards about the free space of its disk.
///
/// @param refused the uses for which the disk has no room
/// @param isNeeded whether one of its shards has no majority with room among its other voters
public record DiskRoom(Set<DiskUse> refused, boolean isNeeded) {
  /// A disk with room for every use. It is also assumed for older builds, which do not report.
  public static final DiskRoom ROOM = new DiskRoom(Set.of(), false);

  public DiskRoom {
    refused = Set.copyOf(refused);
  }
}
