package io.ringhold.server.recovery;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.raft.recovery.ShardCopy;
import io.ringhold.server.shard.TransactionTrace;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Which copy each shard of a recovered cluster begins with, and what may be lost.
///
/// @param id names what an administrator gives up: disks, copies and majorities
/// @param before the newest document of the old cluster
/// @param after the first document of the new one
/// @param sources by shard, beginning with the meta group
/// @param versionFloor is higher than any version that the old cluster can have given out
public record RecoveryPlan(
    String id,
    ClusterState before,
    ClusterState after,
    List<Source> sources,
    long versionFloor,
    List<String> warnings) {

  /// @param copy the copy that the shard begins with; null if none survives
  /// @param hasMajority whether so many voters survive that the copy has every acknowledged write
  public record Source(int shard, String storeId, @Nullable ShardCopy copy, boolean hasMajority) {
    public long completeAtMs() {
      return copy == null ? 0 : copy.completeAtMs();
    }

    List<TransactionTrace> transactions() {
      return copy == null ? List.of() : copy.transactions();
    }
  }

  /// Derives the new cluster's id from the plan's id, so any node can tell if the plan was applied.
  public static String clusterIdAfter(String planId) {
    return UUID.nameUUIDFromBytes(planId.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /// Returns the store ids of the surviving disks. The first one coordinates the two-phase commit.
  List<String> survivors() {
    return after.active().stream().map(Member::storeId).toList();
  }

  public List<Member> lost() {
    return before.belonging().filter(member -> after.member(member.storeId()).isEmpty()).toList();
  }

  /// Returns the transactions whose writes may be lost in one shard but kept in another.
  public List<TransactionTrace> possiblyTorn() {
    List<Source> shards = sources.subList(1, sources.size());
    List<Source> incomplete = shards.stream().filter(source -> !source.hasMajority()).toList();
    Map<String, TransactionTrace> torn = new TreeMap<>();
    for (Source source : shards) {
      for (TransactionTrace trace : source.transactions()) {
        Source anchor = shards.get(after.sharding().shardAt(trace.anchorHash()));
        boolean mayBeTorn =
            switch (trace.kind()) {
              case OPEN -> !incomplete.isEmpty();
              // A commit is never earlier than its prepares, so a copy that is later has its
              // prepare.
              case COMMITTED ->
                  incomplete.stream()
                      .anyMatch(other ->
                          other.shard() != source.shard()
                              && other.completeAtMs() <= trace.committedAtMs());
              case WRITTEN ->
                  !anchor.hasMajority()
                      && anchor.transactions().stream()
                          .noneMatch(other -> other.id().equals(trace.id()));
            };
        if (mayBeTorn) {
          torn.put(trace.id(), trace);
        }
      }
    }
    return List.copyOf(torn.values());
  }
}
