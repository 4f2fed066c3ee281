package io.ringhold.server.raft.group;

import java.util.List;
import java.util.Locale;
import java.util.UUID;

/// The id and initial voters of one shard's Raft group. Later membership changes are in its log.
public record ShardGroup(int shard, UUID id, List<Member> members) {
  public ShardGroup {
    members = List.copyOf(members);
  }

  /// A replica's identity: the node and the disk. The same node on another disk is another member.
  ///
  /// @param raftAddress host:port. It must be stable, because Ratis keeps the first one that it
  ///   sees
  public record Member(String node, String storeId, String raftAddress) {
    public String peerId() {
      return node + SEPARATOR + storeId;
    }
  }

  /// The shard number that stands for the meta group.
  public static final int META = -1;

  private static final String SEPARATOR = "@";

  public static String storeName(int shard) {
    return shard == META ? "meta" : String.format(Locale.ROOT, "shard-%03d", shard);
  }

  /// Returns the shard number in a store's name, such as 7 for `shard-007`, or [#META] for `meta`.
  public static int shardOf(String storeName) {
    return storeName.equals("meta")
        ? META
        : Integer.parseInt(storeName.substring("shard-".length()));
  }

  public static String nodeOf(String peerId) {
    return peerId.substring(0, peerId.indexOf(SEPARATOR));
  }

  public static String storeIdOf(String peerId) {
    return peerId.substring(peerId.indexOf(SEPARATOR) + 1);
  }
}
