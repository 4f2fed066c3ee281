package io.ringhold.server.raft.group;

import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.shard.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides whether the disks of a shard's other voters have room for a write.
///
/// A follower must store whatever its leader sends, and its replica closes when its disk has no
/// free block. So a leader refuses a write if a full disk is needed for a majority, of this shard
/// or of another one. A full disk that no majority needs does not stop the writes, as a failed node
/// does not.
///
/// @param self the peer id of this node, whose own disk is checked elsewhere
/// @param voters the peer ids of the voters of each shard that this node holds
/// @param full the reports of the peers that lack room for some use
/// @param silent the peers that do not answer
record VoterDisks(
    String self,
    Map<Integer, List<String>> voters,
    Map<String, DiskRoom> full,
    Set<String> silent) {
  /// Returns a refusal, or else null, if another voter lacks disk space for this kind of write and
  /// a majority needs it: this shard's majority or, for a write that adds data, any shard's.
  @Nullable Refusal refusal(int shard, DiskUse use) {
    if (full.isEmpty()) {
      return null;
    }
    List<String> all = voters.getOrDefault(shard, List.of());
    boolean hasMajority = isMajority(withRoom(all, use).size(), all);
    String nodes =
        all.stream()
            .filter(voter ->
                full.get(voter) instanceof DiskRoom room
                    && room.refused().contains(use)
                    && (!hasMajority || (use == DiskUse.GROWS && room.isNeeded())))
            .map(ShardGroup::nodeOf)
            .sorted()
            .collect(Collectors.joining(" and "));
    return nodes.isEmpty()
        ? null
        : Refusal.of(
            Refusal.Reason.DISK_FULL,
            "shard %d takes no %s, because a majority of replicas depends on the nearly full disk of %s; not applied, nothing is lost. %s or enlarge the disk, and start nodes that are down; writes go on by themselves"
                .formatted(
                    shard,
                    use.requests(),
                    nodes,
                    use == DiskUse.FREES ? "Drop a keyspace" : "Delete keys"));
  }

  /// Whether some shard would lack a majority of live voters with disk space without this node.
  boolean needsSelf() {
    return voters.values().stream()
        .filter(all -> all.contains(self))
        .anyMatch(all -> !isMajority(withRoom(all, DiskUse.GROWS).size() - 1, all));
  }

  private List<String> withRoom(List<String> all, DiskUse use) {
    return all.stream()
        .filter(voter -> !silent.contains(voter))
        .filter(voter -> !full.getOrDefault(voter, DiskRoom.ROOM).refused().contains(use))
        .toList();
  }

  private static boolean isMajority(int count, List<String> all) {
    return count > all.size() / 2;
  }
}
