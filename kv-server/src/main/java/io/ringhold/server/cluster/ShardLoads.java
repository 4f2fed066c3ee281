package io.ringhold.server.cluster;

import io.ringhold.ring.ShardWeight;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/// The current sizes and request rates of all shards as the nodes report them, for a rebalance.
///
/// @param room the bytes that each disk can still take, for the nodes that are ready
/// @param whole whether every shard has all its voters, and each answers and is up to date
public record ShardLoads(
    ClusterState state, List<Shard> shards, Map<String, Long> room, boolean whole) {
  /// @param bytes the shard's size; empty while it has keys that a split gave away
  public record Shard(OptionalLong bytes, RequestRates demand, ShardWeight weight) {
    /// Estimates a shard's load on its leader and on each follower. The replica with the most reads
    /// counts as the leader, and a write costs a follower half of what it costs the leader.
    public static Shard of(OptionalLong bytes, List<RequestRates> replicas) {
      RequestRates all = RequestRates.of(replicas);
      var reads =
          replicas.stream()
              .mapToLong(one -> one.median(RequestRates.Minute::reads))
              .summaryStatistics();
      long ofFollowers = reads.getSum() - Math.max(0, reads.getMax());
      long writes = all.median(RequestRates.Minute::writes);
      return new Shard(
          bytes,
          all,
          new ShardWeight(
              bytes.orElse(0),
              writes + Math.max(0, all.median(RequestRates.Minute::reads) - ofFollowers),
              writes / 2 + ofFollowers / Math.max(1, replicas.size() - 1)));
    }
  }

  /// Whether a rebalance should compare sizes and request loads. It does if there are several
  /// shards, no split or move is open or needed, and the replica counts are even already.
  public static boolean matter(ClusterState state) {
    return state.shards() > 1
        && !isChanging(state)
        && Split.missing(state) == 0
        && RebalancePlanner.even(state, "", 0).isEmpty();
  }

  private static boolean isChanging(ClusterState state) {
    return state.split() != null || !state.moves().open().isEmpty();
  }

  /// Returns why no split or move may be based on these loads now, or empty if one may. Each of
  /// them makes a new replica, so the next one waits until the effect of the last one is measured.
  Optional<String> obstacle() {
    if (state.moves().paused()) {
      return Optional.of("moves are paused: kv rebalance --resume");
    }
    if (isChanging(state)) {
      return Optional.of("shards are being split or moved: kv moves");
    }
    if (!whole || !state.active().stream().allMatch(this::serves)) {
      return Optional.of("a node or a replica is not in service: kv health");
    }
    if (!matter(state)) {
      return Optional.of("the shards are not spread over the nodes yet: kv rebalance");
    }
    return IntStream.range(0, shards.size())
        .mapToObj(this::unmeasured)
        .flatMap(Optional::stream)
        .findFirst();
  }

  private boolean serves(Member member) {
    return member.state() == Member.State.ACTIVE && room.containsKey(member.storeId());
  }

  private Optional<String> unmeasured(int shard) {
    int minutes = shards.get(shard).demand().minutes().size();
    if (minutes < RequestRates.MINUTES) {
      return Optional.of(
          "the load of shard %d has been measured for only %d of %d minutes"
              .formatted(shard, minutes, RequestRates.MINUTES));
    }
    return shards.get(shard).bytes().isPresent()
        ? Optional.empty()
        : Optional.of("shard %d is still being compacted after a split".formatted(shard));
  }

  List<ShardWeight> weights() {
    return shards.stream().map(Shard::weight).toList();
  }
}
