package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.ringhold.server.cluster.NextMoveStep.Group;
import io.ringhold.server.cluster.NextMoveStep.Replica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A cluster without Raft: sets of voters, disks that hold copies, orders on their way, and each
/// node's own, perhaps old, idea of the document.
final class FakeCluster {
  /// What protects the cluster, to be taken away.
  ///
  /// @param fences an order behind a newer one is refused
  /// @param nodesLookAgain a disk that deletes a replica, or calls one open, asks its newest
  ///   document
  /// @param nodesKeepUp a disk calls no replica open to a mover of whose document it has not heard
  /// @param reportsFence a leader reports its shard's fence, so that a move can wait for it
  record Protection(
      boolean fences, boolean nodesLookAgain, boolean nodesKeepUp, boolean reportsFence) {
    static final Protection ALL = new Protection(true, true, true, true);
  }

  private static final class Voters {
    Set<String> stores = new LinkedHashSet<>();
    @Nullable String leader;
    long fence;

    /// Voters that have not caught up since they came.
    final Set<String> behind = new HashSet<>();
  }

  private final Random random;
  private final Protection protection;
  private final Map<Integer, Voters> groups = new TreeMap<>();
  private final Map<String, Set<Integer>> copies = new TreeMap<>();
  private final Map<String, Set<Integer>> proven = new HashMap<>();
  private final Map<String, ClusterState> views = new HashMap<>();
  private final Set<String> down = new HashSet<>();
  private final Set<String> wiped = new HashSet<>();
  private final List<NextMoveStep.Swap> orders = new ArrayList<>();
  private ClusterState document;

  FakeCluster(Random random, ClusterState founded, Protection protection) {
    this.random = random;
    this.document = founded;
    this.protection = protection;
    for (int shard = ClusterState.META; shard < founded.shards(); shard++) {
      Voters voters = new Voters();
      voters.stores.addAll(founded.storesOf(shard));
      groups.put(shard, voters);
      for (String store : voters.stores) {
        copiesOf(store).add(shard);
      }
    }
  }

  ClusterState document() {
    return document;
  }

  Set<String> voters(int shard) {
    return group(shard).stores;
  }

  long fence(int shard) {
    return group(shard).fence;
  }

  Set<Integer> copiesOf(String store) {
    return copies.computeIfAbsent(store, _ -> new TreeSet<>());
  }

  Set<String> disksWithCopies() {
    return copies.keySet();
  }

  boolean isWiped(String store) {
    return wiped.contains(store);
  }

  boolean isUp(String store) {
    return !down.contains(store) && !wiped.contains(store);
  }

  Set<String> silent() {
    return Set.copyOf(down);
  }

  private Voters group(int shard) {
    return Objects.requireNonNull(groups.get(shard));
  }

  /// @param decidedOn the document that the writer saw
  void write(ClusterState decidedOn, ClusterState next) {
    if (decidedOn.epoch() == document.epoch()) {
      document = next;
    }
  }

  /// Runs an admin command on the newest document, and returns whether it was accepted.
  boolean decide(Function<AdminCommands, ClusterDecision> command) {
    if (command.apply(AdminCommands.on(document, 0))
        instanceof ClusterDecision.Accepted(var next)) {
      document = next;
      return true;
    }
    return false;
  }

  /// Takes the mover's next step on a document that it read once.
  void move(ClusterState read, Move move) {
    NextMoveStep.Observed observed =
        new NextMoveStep.Observed(
            observe(move.shard()),
            move.from() == null ? new Replica.Absent() : observe(read, move.from(), move.shard()),
            move.to() == null ? new Replica.Absent() : observe(read, move.to(), move.shard()));
    NextMoveStep step = NextMoveStep.of(read, move, observed, silent(), 0);
    if (step instanceof NextMoveStep.Swap swap
        && observed.group() instanceof Group.Led led
        && move.to() != null) {
      Set<String> placed = Set.copyOf(read.storesOf(move.shard()));
      assertThat(swap.after().stream().filter(s -> isCurrent(led, s)).count())
          .as("current replicas after %s in %s", swap, led)
          .isGreaterThanOrEqualTo(placed.stream().filter(s -> isCurrent(led, s)).count());
    }
    // Only an order that raises the shard's fence may leave the voters as they are.
    take(read, step, fence(move.shard()) < move.fence() ? 0 : 1);
  }

  private static boolean isCurrent(Group.Led led, String store) {
    return led.leader().equals(store) || led.inReach().contains(store);
  }

  /// Looks whether those vote in a shard that should.
  void repair(ClusterState read, int shard) {
    take(
        read,
        VoterChanges.repair(read, shard, observe(shard), store -> observe(read, store, shard)),
        1);
  }

  private void take(ClusterState read, NextMoveStep step, int voterChangesMin) {
    if (step instanceof NextMoveStep.Swap swap) {
      assertThat(Sets.symmetricDifference(Set.copyOf(swap.before()), Set.copyOf(swap.after())))
          .as("voters that come or go in %s", swap)
          .hasSizeBetween(voterChangesMin, 1);
    }
    switch (step) {
      case NextMoveStep.Wait _ -> {}
      case NextMoveStep.Write(var next) -> write(read, next);
      case NextMoveStep.PassLeadership(var shard, var from, var to) -> {
        if (from.equals(group(shard).leader) && isUp(to)) {
          group(shard).leader = to;
        }
      }
      case NextMoveStep.Swap swap -> orders.add(swap);
    }
  }

  private Group observe(int shard) {
    Voters group = group(shard);
    elect(group, shard);
    return group.leader == null
        ? new Group.Unknown("no leader")
        : new Group.Led(
            group.leader,
            List.copyOf(group.stores),
            false,
            group.stores.stream()
                .filter(store -> isUp(store) && !store.equals(group.leader))
                .filter(store -> !group.behind.contains(store))
                .toList(),
            OptionalLong.empty(),
            protection.reportsFence() ? OptionalLong.of(group.fence) : OptionalLong.empty());
  }

  private Replica observe(ClusterState read, String store, int shard) {
    if (!isUp(store) || read.store(store).filter(Member::belongs).isEmpty()) {
      return new Replica.Unknown("down");
    }
    if (!copiesOf(store).contains(shard)) {
      return new Replica.Absent();
    }
    return (protection.nodesLookAgain() && !belongsAt(store, shard))
            || (protection.nodesKeepUp() && view(store).epoch() < read.epoch())
        ? new Replica.Failed("to be deleted, or perhaps")
        : new Replica.Open();
  }

  private ClusterState view(String store) {
    return views.getOrDefault(store, document);
  }

  private boolean belongsAt(String store, int shard) {
    ClusterState view = view(store);
    return view.storesOf(shard).contains(store)
        || view.moves().open().stream()
            .anyMatch(move -> move.shard() == shard && store.equals(move.to()) && move.brings());
  }

  private void elect(Voters group, int shard) {
    List<String> fit =
        group.stores.stream()
            .filter(store -> isUp(store) && copiesOf(store).contains(shard))
            .toList();
    if (fit.size() * 2 <= group.stores.size()) {
      group.leader = null;
    } else if (group.leader == null || !fit.contains(group.leader)) {
      group.leader = fit.get(random.nextInt(fit.size()));
    }
  }

  boolean isLed(int shard) {
    elect(group(shard), shard);
    return group(shard).leader != null;
  }

  /// Another replica leads from now on.
  void unseat(int shard) {
    group(shard).leader = null;
  }

  /// An order arrives, perhaps not for the last time, or is lost.
  void deliver() {
    if (orders.isEmpty()) {
      return;
    }
    int at = random.nextInt(orders.size());
    NextMoveStep.Swap order = orders.get(at);
    if (random.nextInt(3) > 0) {
      orders.remove(at);
    }
    if (random.nextInt(8) > 0) {
      obey(order);
    }
  }

  private void obey(NextMoveStep.Swap order) {
    Voters group = group(order.shard());
    elect(group, order.shard());
    if (!order.leader().equals(group.leader)
        || (protection.fences() && group.fence > order.fence())) {
      return;
    }
    group.fence = Math.max(group.fence, order.fence());
    boolean caughtUp =
        order.after().stream()
            .filter(store -> !group.stores.contains(store))
            .allMatch(store -> isUp(store) && copiesOf(store).contains(order.shard()));
    long answering = order.after().stream().filter(this::isUp).count();
    if (group.stores.equals(new HashSet<>(order.before()))
        && caughtUp
        && answering * 2 > order.after().size()) {
      order.after().stream().filter(s -> !group.stores.contains(s)).forEach(group.behind::add);
      group.stores = new LinkedHashSet<>(order.after());
    }
  }

  /// @param from another node's document, which may be old itself
  void hear(String store, ClusterState from) {
    if (isUp(store)) {
      // Until it first hears, it goes by the newest document. A node never goes back to an older
      // one.
      views.put(store, view(store).epoch() < from.epoch() ? from : view(store));
    }
  }

  /// One thing that a node's reconciler does about a shard.
  void tend(String store, int shard) {
    if (!isUp(store)) {
      return;
    }
    group(shard).behind.remove(store);
    ClusterState view = view(store);
    boolean comes =
        view.moves().open().stream()
            .anyMatch(move ->
                move.shard() == shard
                    && store.equals(move.to())
                    && move.phase() == Move.Phase.COPYING);
    if (comes && isLed(shard)) {
      copiesOf(store).add(shard);
    }
    Set<Integer> seen = proven.computeIfAbsent(store, _ -> new HashSet<>());
    if (seen.remove(shard)) {
      if (!protection.nodesLookAgain() || !belongsAt(store, shard)) {
        copiesOf(store).remove(shard);
      }
    } else if (copiesOf(store).contains(shard)
        && !belongsAt(store, shard)
        && isLed(shard)
        && !voters(shard).contains(store)) {
      seen.add(shard);
    }
  }

  void stop(String store) {
    down.add(store);
    proven.remove(store);
  }

  void start(String store) {
    down.remove(store);
  }

  /// Loses a disk, unless a shard would lose its majority with it.
  void wipe(String store) {
    for (Voters group : groups.values()) {
      long left = group.stores.stream().filter(s -> !wiped.contains(s) && !s.equals(store)).count();
      if (group.stores.contains(store) && left * 2 <= group.stores.size()) {
        return;
      }
    }
    wiped.add(store);
    copiesOf(store).clear();
    proven.remove(store);
  }

  List<Integer> shards() {
    return List.copyOf(groups.keySet());
  }
}
