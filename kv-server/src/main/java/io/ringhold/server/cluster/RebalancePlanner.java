package io.ringhold.server.cluster;

import io.ringhold.ring.MovePlanner;
import io.ringhold.ring.Node;
import io.ringhold.ring.Placement;
import io.ringhold.ring.PlacementPlanner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Plans the replica moves that balance the shards, starting from where the open moves will end.
final class RebalancePlanner {
  static final int META_VOTERS = 3;
  private static final int META_VOTERS_OF_MANY = 5;
  private static final int MANY_NODES = 7;

  private RebalancePlanner() {}

  /// Returns the fewest moves that, after the open ones, spread the shards evenly over the active
  /// members and give the meta group the number of voters that it should have.
  static List<Move> even(ClusterState state, String reason, long nowMs) {
    return even(state, state.active(), reason, nowMs);
  }

  /// @param holders the active members that may keep or take replicas of shards
  static List<Move> even(ClusterState state, List<Member> holders, String reason, long nowMs) {
    List<List<String>> will = projected(state);
    List<List<String>> shall =
        withMeta(
            meta(state, holders, will.getFirst()),
            replanned(state, holders, will.subList(1, will.size())));
    List<Node> there = state.belonging().map(Member::asDisk).toList();
    List<Move> moves = new ArrayList<>();
    for (var move : MovePlanner.moves(new Placement(0, will), new Placement(0, shall), there)) {
      int shard = move.shard() + ClusterState.META;
      moves.add(
          Move.planned(
              state.nextId() + moves.size(), shard, move.from(), move.to(), reason, nowMs));
    }
    return moves;
  }

  private static List<List<String>> withMeta(List<String> meta, List<List<String>> shards) {
    return Stream.concat(Stream.of(meta), shards.stream()).toList();
  }

  /// Returns the balanced disks of each shard, starting from `will`, its disks after the open
  /// moves. It plans by node name, so that a node keeps its shards when it gets another disk.
  private static List<List<String>> replanned(
      ClusterState state, List<Member> holders, List<List<String>> will) {
    Map<String, String> storeByName = new HashMap<>();
    Map<String, String> nameByStore = new HashMap<>();
    List<Node> nodes = new ArrayList<>();
    for (Member member : holders) {
      storeByName.put(member.name(), member.storeId());
      nameByStore.put(member.storeId(), member.name());
      nodes.add(new Node(member.name(), member.zone()));
    }
    Placement before = new Placement(state.epoch(), translated(will, nameByStore));
    return translated(
        PlacementPlanner.replan(before, nodes, state.replicasWanted()).replicas(), storeByName);
  }

  private static List<List<String>> translated(
      List<List<String>> placement, Map<String, String> words) {
    return placement.stream()
        .map(shard -> shard.stream().map(word -> words.getOrDefault(word, word)).toList())
        .toList();
  }

  /// Plans new moves if none is open and a draining or removed member still holds replicas, which
  /// happens when a move was cancelled.
  static ClusterState resumeDrain(ClusterState state, long nowMs) {
    if (!state.moves().open().isEmpty()) {
      return state;
    }
    return state.members().stream()
        .filter(member -> !member.takesReplicas())
        .filter(member -> !state.shardsOf(member.storeId()).isEmpty())
        .findFirst()
        .map(member -> planned(state, "drain " + member.name(), nowMs))
        .orElse(state);
  }

  static ClusterState planned(ClusterState state, String reason, long nowMs) {
    return state.withPlanned(even(state, reason, nowMs));
  }

  /// Returns the wanted number of meta group voters: 5 if at least 7 nodes take replicas or shards
  /// have at least 5 replicas, and otherwise 3, but never more than there are such nodes.
  static int metaVotersWanted(ClusterState state) {
    int nodes = state.active().size();
    boolean many = nodes >= MANY_NODES || state.replicasWanted() >= META_VOTERS_OF_MANY;
    return Math.min(nodes, many ? META_VOTERS_OF_MANY : META_VOTERS);
  }

  /// Chooses the meta group's voters. It keeps those in `will` that take replicas. If they are too
  /// few, it adds disks from the least used zones, those with the fewest shards first. If too many,
  /// it drops those outside `holders` first, and then those that share a zone.
  private static List<String> meta(ClusterState state, List<Member> holders, List<String> will) {
    List<Member> active = state.active();
    int wanted = metaVotersWanted(state);
    List<Member> chosen = new ArrayList<>(active);
    chosen.removeIf(member -> !will.contains(member.storeId()));
    while (chosen.size() > wanted) {
      chosen.remove(
          Collections.max(
              chosen.reversed(),
              Comparator.comparing((Member member) -> !holders.contains(member))
                  .thenComparingLong(member -> inZone(chosen, member))));
    }
    while (chosen.size() < wanted) {
      chosen.add(
          active.stream()
              .filter(member -> !chosen.contains(member))
              .min(
                  Comparator.<Member>comparingLong(member -> inZone(chosen, member))
                      .thenComparingInt(member -> state.shardsOf(member.storeId()).size())
                      .thenComparing(Member::name))
              .orElseThrow());
    }
    return chosen.stream().map(Member::storeId).toList();
  }

  private static long inZone(List<Member> chosen, Member candidate) {
    return chosen.stream().filter(member -> member.zone().equals(candidate.zone())).count();
  }

  /// Returns each shard's disks as they will be after all open moves, the meta group's first.
  static List<List<String>> projected(ClusterState state) {
    List<List<String>> will = new ArrayList<>(withMeta(state.metaVoters(), state.placement()));
    for (Move move : state.moves().open()) {
      int at = move.shard() - ClusterState.META;
      will.set(at, after(will.get(at), move));
    }
    return will;
  }

  /// Returns the shards that a disk will hold after all open moves, including the meta group.
  static List<Integer> projectedShardsOf(ClusterState state, String storeId) {
    List<List<String>> will = projected(state);
    return IntStream.range(ClusterState.META, state.shards())
        .filter(shard -> will.get(shard - ClusterState.META).contains(storeId))
        .boxed()
        .toList();
  }

  /// Returns the disks of a shard after a move. The target takes the source's position in the list.
  static List<String> after(List<String> stores, Move move) {
    List<String> next =
        stores.stream()
            .map(store -> store.equals(move.from()) && move.to() != null ? move.to() : store)
            .filter(store -> !store.equals(move.from()))
            .distinct()
            .collect(Collectors.toCollection(ArrayList::new));
    if (move.to() != null && !next.contains(move.to())) {
      next.add(move.to());
    }
    return next;
  }
}
