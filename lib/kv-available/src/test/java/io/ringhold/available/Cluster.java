package io.ringhold.available;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Five nodes, the network between them, and the meta group's replica set of their one shard.
final class Cluster {
  private static final int NODES = 5;

  final World world;
  final ConflictPolicy policy;
  final Flaw flaw;
  final Tally tally;
  final int treeDepth;
  final List<Node> nodes = new ArrayList<>();
  ReplicaSet set;
  int lostDisks;

  private final long[][] cutUntil = new long[NODES][NODES];
  private final List<Runnable> lateRequests = new ArrayList<>();
  private int troublePercent;

  Cluster(World world, ConflictPolicy policy, int n, Flaw flaw, Tally tally) {
    this.world = world;
    this.policy =
        flaw == Flaw.WALL_CLOCK_ORDER ? ConflictPolicy.LAST_WRITE_WINS_MAY_LOSE_DATA : policy;
    this.flaw = flaw;
    this.tally = tally;
    treeDepth = world.chance(10) ? 2 : 1;
    troublePercent = world.any(List.of(0, 2, 5, 15));
    set = ReplicaSet.first(1, IntStream.range(0, n).mapToObj(i -> "disk" + i).toList());
    for (int i = 0; i < NODES; i++) {
      nodes.add(new Node(this, i, "disk" + i));
    }
    nodes.forEach(Node::start);
  }

  Optional<Node> nodeWith(String store) {
    for (var node : nodes) {
      if (node.store().equals(store)) {
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  /// Loses, delays and duplicates.
  void send(Node from, Node to, Runnable arrival) {
    if (world.now() < cutUntil[from.index][to.index] || world.chance(troublePercent)) {
      return;
    }
    world.after(world.between(1, world.chance(troublePercent) ? 150 : 5), arrival);
    if (world.chance(troublePercent)) {
      world.after(world.between(1, 50), arrival);
    }
  }

  /// A copy of a request that arrives much later, perhaps after its tombstone was collected.
  void mayArriveLate(Runnable arrival) {
    if (world.chance(troublePercent)) {
      world.after(world.between(100, 600), arrival);
    }
    if (world.chance(20)) {
      lateRequests.add(arrival);
    }
  }

  List<Runnable> takeLateRequests() {
    var late = List.copyOf(lateRequests);
    lateRequests.clear();
    return late;
  }

  /// Cuts some nodes off from the others, in one direction or in both.
  void cut(long durationMs) {
    int side = world.between(1, (1 << NODES) - 2);
    boolean both = world.chance(70);
    for (int a = 0; a < NODES; a++) {
      for (int b = 0; b < NODES; b++) {
        if ((side >> a & 1) != (side >> b & 1) && (both || (side >> a & 1) == 1)) {
          cutUntil[a][b] = world.now() + durationMs;
        }
      }
    }
  }

  void calmDown() {
    troublePercent = 0;
  }

  /// Nodes join and leave, so that the shard ends on so many.
  void move(int replicas) {
    if (!set.isChanging()) {
      set = set.moveTo(set.epoch() + 1, filledUp(List.of(), replicas));
    }
  }

  /// The disk may still be running, and may even be given the shard again.
  void replace(String store) {
    if (set.actorOn(store).isPresent()) {
      lostDisks++;
      int replicas = set.to().size();
      set = set.without(set.epoch() + 1, store);
      set = set.moveTo(set.epoch() + 1, filledUp(set.to(), replicas));
    }
  }

  void settled(long epoch) {
    if (set.isChanging() && epoch == set.epoch()) {
      tally.count(Tally.Event.CHANGE_FINISHED);
      set = set.finish(epoch + 1);
    }
  }

  private Set<String> filledUp(List<Actor> staying, int replicas) {
    var stores = new TreeSet<>(staying.stream().map(Actor::store).toList());
    while (stores.size() < replicas) {
      stores.add(world.any(nodes).store());
    }
    return stores;
  }
}
