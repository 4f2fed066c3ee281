package io.ringhold.server.cluster;

import io.ringhold.available.Actor;
import io.ringhold.available.ReplicaSet;
import io.ringhold.ring.Node;
import io.ringhold.ring.Placement;
import io.ringhold.ring.PlacementPlanner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Decides which disks hold the shards of AVAILABLE keyspaces.
///
/// There are no moves to carry out. A new replica fills itself by anti-entropy, and the change ends
/// when a replica reports that all have everything.
public final class AvailablePlacement {
  private AvailablePlacement() {}

  /// A replica's report that the change of its replica set, which began in `epoch`, can end.
  public record Settled(int keyspaceId, int shard, long epoch) {}

  /// Returns the document with its AVAILABLE replica sets replanned for its members, in the same
  /// epoch. Removed disks leave their sets, and a set that is on the wrong disks begins to change.
  public static ClusterState follow(ClusterState state) {
    return state.withKeyspacesInPlace(changed(state, (_, available) -> follow(state, available)));
  }

  private static List<ReplicaSet> follow(ClusterState state, AvailableLayout available) {
    List<ReplicaSet> sets =
        available.shards().stream().map(set -> withoutRemoved(state, set)).toList();
    List<List<String>> wanted = plan(state, available.withShards(sets));
    List<ReplicaSet> next = new ArrayList<>();
    for (int shard = 0; shard < sets.size(); shard++) {
      ReplicaSet set = sets.get(shard);
      List<String> has = stores(set);
      List<String> shall = wanted.get(shard);
      boolean onlyAdds = shall.containsAll(has);
      // A lower N is never paused: R and W fit only the smaller set.
      boolean isPaused = state.moves().paused() && has.size() <= shall.size();
      boolean waits = !onlyAdds && (set.isChanging() || isPaused);
      boolean stays = onlyAdds && has.size() == shall.size();
      next.add(waits || stays ? set : set.moveTo(state.epoch(), shall));
    }
    return next;
  }

  private static ReplicaSet withoutRemoved(ClusterState state, ReplicaSet set) {
    ReplicaSet rest = set;
    for (Actor actor : set.members()) {
      if (state.member(actor.store()).isEmpty()) {
        rest = rest.without(state.epoch(), actor.store());
      }
    }
    return rest;
  }

  /// Places `n` replicas of each shard of a new keyspace, which the next document will create.
  static List<ReplicaSet> first(ClusterState state, int n) {
    List<List<String>> nowhere = Collections.nCopies(AvailableLayout.SHARDING.shards(), List.of());
    // Only a second plan fills a node that unequal zones leave empty. Without it here, the new
    // keyspace would begin with moving replicas.
    return place(place(nowhere, state.active(), n), state.active(), n).stream()
        .map(stores -> ReplicaSet.first(state.epoch() + 1, stores))
        .toList();
  }

  /// Returns the wanted disks of each shard. A node gets its first replicas only once it has or is
  /// getting Raft shards, or is needed to reach N. With N = 1, a node in maintenance gets none.
  private static List<List<String>> plan(ClusterState state, AvailableLayout available) {
    int n = available.quorums().n();
    List<Member> eligible =
        state.active().stream()
            .filter(member -> n > 1 || member.state() != Member.State.MAINTENANCE)
            .toList();
    List<Member> inUse =
        eligible.stream()
            .filter(member ->
                available.isOn(member.storeId())
                    || !RebalancePlanner.projectedShardsOf(state, member.storeId()).isEmpty())
            .toList();
    return place(
        available.shards().stream().map(AvailablePlacement::stores).toList(),
        inUse.size() >= n ? inUse : eligible,
        n);
  }

  private static List<List<String>> place(List<List<String>> before, List<Member> members, int n) {
    if (members.isEmpty()) {
      return before;
    }
    List<Node> nodes = members.stream().map(Member::asDisk).toList();
    return PlacementPlanner.replan(new Placement(0, before), nodes, Math.min(n, nodes.size()))
        .replicas();
  }

  private static List<String> stores(ReplicaSet set) {
    return set.to().stream().map(Actor::store).toList();
  }

  /// Applies a disk's report to the document. It ends the changes of replica sets in which all
  /// replicas have the data (`settled`), and removes the replicas that the disk has lost.
  ///
  /// @param lostThrough the disk has lost the replicas that it got in this epoch or earlier
  public static ClusterDecision reported(
      ClusterState state, String storeId, long lostThrough, List<Settled> settled) {
    long epoch = state.epoch() + 1;
    List<Keyspace> next =
        changed(
            state,
            (id, available) ->
                IntStream.range(0, available.shards().size())
                    .mapToObj(shard -> {
                      ReplicaSet set = available.shards().get(shard);
                      if (isToGiveUp(set, storeId, lostThrough)) {
                        return set.without(epoch, storeId);
                      }
                      return set.isChanging()
                              && settled.contains(new Settled(id, shard, set.epoch()))
                          ? set.finish(epoch)
                          : set;
                    })
                    .toList());
    return new ClusterDecision.Accepted(
        next.equals(state.keyspaces()) ? state : state.withKeyspaces(next, state.nextId()));
  }

  /// Whether the disk has lost its replica, which must then leave the set. The last complete
  /// replica always stays, because the shard would come back empty and nobody would notice.
  private static boolean isToGiveUp(ReplicaSet set, String storeId, long lostThrough) {
    return set.actorOn(storeId)
        .filter(actor -> actor.incarnation() <= lostThrough && !set.from().equals(List.of(actor)))
        .isPresent();
  }

  private static List<Keyspace> changed(
      ClusterState state, BiFunction<Integer, AvailableLayout, List<ReplicaSet>> shards) {
    return state.keyspaces().stream()
        .map(keyspace ->
            keyspace.available() instanceof AvailableLayout available && !keyspace.dropped()
                ? keyspace.with(available.withShards(shards.apply(keyspace.id(), available)))
                : keyspace)
        .toList();
  }

  public static List<String> where(ClusterState state, Predicate<AvailableLayout> condition) {
    return state.keyspaces().stream()
        .filter(keyspace -> !keyspace.dropped())
        .filter(
            keyspace -> keyspace.available() instanceof AvailableLayout one && condition.test(one))
        .map(Keyspace::name)
        .toList();
  }
}
