package io.ringhold.server.cluster;

import io.ringhold.ring.Arc;
import io.ringhold.ring.Node;
import io.ringhold.ring.NodeWeight;
import io.ringhold.ring.ShardWeight;
import io.ringhold.ring.Zones;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decides whether a shard is split for its load. That cannot be undone, and two shards on the same
/// nodes are slower than one. So it is split only together with moves that take one half to idle
/// nodes (ADR 34).
public final class HotShardSplitPolicy {
  /// The requests per second that make a shard hot: about half of the puts that a shard takes in
  /// docs/reference/performance.md.
  private static final long HOT = 5_000;

  /// A node is idle if its load, times this factor, is at most the hot shard's load on its leader.
  private static final int IDLE = 3;

  /// @param words a description for people, which completes "shard 2 is" or "it is"
  /// @param splitting the document in which the shard is being split; null if it is not split
  public record Verdict(int shard, String words, @Nullable ClusterState splitting) {}

  private record Disk(Node node, NodeWeight weight) {}

  private final ShardLoads loads;
  private final ClusterState state;
  private final long nowMs;
  private final List<ShardWeight> weights;
  private final List<Disk> disks;
  private final @Nullable String obstacle;

  private HotShardSplitPolicy(ShardLoads loads, long nowMs) {
    this.loads = loads;
    this.state = loads.state();
    this.nowMs = nowMs;
    this.weights = loads.weights();
    // A follower of a shared leader is not idle, because it may have to lead at any time.
    List<List<String>> placement = LeaderPlacement.spread(state).placement();
    this.disks =
        state.activeDisks().stream()
            .map(node -> new Disk(node, NodeWeight.on(node.name(), placement, weights)))
            .toList();
    this.obstacle = loads.obstacle().orElse(null);
  }

  /// Says for each shard with 5,000 requests a second or more whether to split it, busiest first.
  public static List<Verdict> of(ShardLoads loads, long nowMs) {
    List<Integer> hot =
        IntStream.range(0, loads.shards().size())
            .boxed()
            .filter(shard -> loads.shards().get(shard).demand().latest() >= HOT)
            .sorted(Comparator.comparingLong(shard -> -loads.shards().get(shard).demand().latest()))
            .toList();
    return hot.isEmpty()
        ? List.of()
        : hot.stream().map(new HotShardSplitPolicy(loads, nowMs)::judge).toList();
  }

  private Verdict judge(int shard) {
    RequestRates rates = loads.shards().get(shard).demand();
    String hot = String.format(Locale.ROOT, "hot, with %,d requests a second", rates.latest());
    List<Move> moves = toIdleNodes(shard);
    String against = against(shard, rates, moves);
    if (against != null) {
      return new Verdict(shard, hot + ", but is not split because " + against, null);
    }
    return new Verdict(
        shard,
        hot + ": a rebalance splits it, and moves one half to idle nodes",
        splitting(split(shard), moves));
  }

  private Split split(int shard) {
    return new Split(shard, loads.shards().get(shard).demand().border().orElseThrow(), false);
  }

  private ClusterState splitting(Split split, List<Move> moves) {
    return state.splitting(split).withPlanned(moves).asOneChangeOf(state);
  }

  private @Nullable String against(int shard, RequestRates rates, List<Move> moves) {
    boolean lasts = rates.minutes().stream().allMatch(minute -> minute.requests() >= HOT);
    if (lasts && rates.border().isEmpty()) {
      return "most of them go to one key or {tag}; use more keys or tags";
    }
    if (disks.size() <= state.replication()) {
      return "every node holds it already, and more shards on the same nodes are slower";
    }
    if (obstacle != null) {
      return obstacle;
    }
    if (AdminCommands.on(state, nowMs).split(shard)
        instanceof ClusterDecision.Refused(_, var why)) {
      return why;
    }
    if (!lasts || !divides(state.sharding().arcOf(shard), rates.border().orElseThrow())) {
      return "this load has not lasted for %d minutes".formatted(RequestRates.MINUTES);
    }
    // A shard that a node of about the mean load could lead needs moves at most.
    long mean = disks.stream().mapToLong(disk -> disk.weight().load()).sum() / disks.size();
    if (requests(shard) <= mean * 3 / 2 || idle(shard).isEmpty()) {
      return "the other nodes are busy too";
    }
    if (state.shards() >= shardsMax()) {
      return "%d shards are enough for %d nodes; more would be slower"
          .formatted(state.shards(), disks.size());
    }
    return againstMoves(shard, moves);
  }

  private @Nullable String againstMoves(int shard, List<Move> moves) {
    for (String store : state.storesOf(shard)) {
      if (room(store) < weights.get(shard).bytes() / 2) {
        return "the disk of node %s is too full".formatted(state.nameOf(store));
      }
    }
    if (moves.stream().noneMatch(move -> state.storesOf(shard).getFirst().equals(move.from()))) {
      return "no idle node could lead one half: each is in the wrong zone, or its disk is too full";
    }
    Split split = split(shard);
    return RebalancePlanner.even(split.done(splitting(split, moves), nowMs), "", nowMs).stream()
            .anyMatch(move -> move.shard() == shard)
        ? "the idle nodes hold too many replicas to keep one half"
        : null;
  }

  private static boolean divides(Arc arc, long border) {
    return arc.contains(border) && border != arc.start();
  }

  /// Returns the limit on shards: two for each node, plus those that the data size can need.
  /// Without it, a load that shifts between keys would add shards for ever.
  private long shardsMax() {
    return 2L * disks.size()
        + weights.stream().mapToLong(ShardWeight::bytes).sum()
            / (SizeSplitPolicy.lowest(SizeSplitPolicy.MAX) / 2);
  }

  /// Plans moves of as many of the shard's replicas as idle nodes can take, the leader's first.
  private List<Move> toIdleNodes(int shard) {
    List<Node> nodes = state.activeDisks();
    List<Node> idle = idle(shard);
    List<String> stores = new ArrayList<>(state.storesOf(shard));
    List<Move> moves = new ArrayList<>();
    for (String from : state.storesOf(shard)) {
      Optional<Node> source = state.store(from).map(Member::asDisk);
      idle.stream()
          .filter(to -> source.isPresent() && Zones.staySpread(stores, source.get(), to, nodes))
          .map(Node::name)
          // The copy may begin while the half still has the tables of the whole shard.
          .filter(to -> !stores.contains(to) && room(to) >= weights.get(shard).bytes() * 3 / 2)
          .findFirst()
          .ifPresent(to -> {
            stores.set(stores.indexOf(from), to);
            moves.add(
                Move.planned(state.nextId() + moves.size(), shard, from, to, "hot shard", nowMs));
          });
    }
    return moves;
  }

  /// Returns the nodes without this shard whose load is at most a third of what the shard puts on
  /// its leader. Those with the fewest replicas come first.
  private List<Node> idle(int shard) {
    return disks.stream()
        .filter(disk -> !state.isPlaced(shard, disk.node().name()))
        .filter(disk -> disk.weight().load() * IDLE <= requests(shard))
        .sorted(
            Comparator.comparing(
                Disk::weight,
                Comparator.comparingInt(NodeWeight::replicas)
                    .thenComparingInt(NodeWeight::leaders)
                    .thenComparingLong(NodeWeight::load)))
        .map(Disk::node)
        .toList();
  }

  private long requests(int shard) {
    return weights.get(shard).leading();
  }

  private long room(String store) {
    return loads.room().getOrDefault(store, 0L);
  }
}
