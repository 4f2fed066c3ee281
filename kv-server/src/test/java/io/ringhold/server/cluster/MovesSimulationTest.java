package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random verbs, crashes, lost and late orders, movers that were deposed, disks that go, against
/// what must hold after every step; then peace, in which everything must come to rest.
@Tag("slow")
class MovesSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("ringhold.seeds", Boolean.getBoolean("ringhold.soak") ? 40 : 7);
  private static final int CONTROL_SEEDS = 40;
  private static final int STEPS = 2_000;
  private static final int STEPS_TO_REST = 40_000;
  private static final int NODES_MAX = 8;

  @Test
  void everyMoveEndsOnceAndNoShardLosesItsMajority() {
    long first = Long.getLong("ringhold.seed", System.nanoTime());
    System.out.println("MovesSimulationTest: -Dringhold.seed=" + first);
    long ended = 0;
    for (long seed = first; seed < first + SEEDS; seed++) {
      ended += new Run(seed, FakeCluster.Protection.ALL).toItsEnd();
    }
    System.out.printf(
        "MovesSimulationTest: %d seeds of %d steps, %d moves ended%n", SEEDS, STEPS, ended);
    assertThat(ended).as("moves").isGreaterThan(SEEDS * 10L);
  }

  @Test
  void theNumberOfReplicasChangesAmidAllOfThat() {
    long first = Long.getLong("ringhold.seed", System.nanoTime());
    int seeds = Math.ceilDiv(SEEDS, 2);
    int changes = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      Run run = new Run(seed, FakeCluster.Protection.ALL, true);
      run.toItsEnd();
      changes += run.replicationChanges;
    }
    System.out.printf("MovesSimulationTest: %d changes of the replication%n", changes);
    assertThat(changes).isGreaterThanOrEqualTo(seeds);
  }

  /// In this history a disk hears of an old document after it has acted on a newer one.
  @Test
  void aDiskKeepsItsNewerDocument() {
    assertThat(new Run(5109889796043L, FakeCluster.Protection.ALL).toItsEnd()).isPositive();
  }

  /// In this history a shard with two replicas loses one disk while the other replica moves.
  @Test
  void aLostDiskIsReplacedWhileAnotherReplicaMoves() {
    assertThat(new Run(12332554025226L, FakeCluster.Protection.ALL).toItsEnd()).isPositive();
  }

  @Test
  void withoutFencesALateOrderIsCaught() {
    assertCaught(
        new FakeCluster.Protection(false, true, true, true), "the placement is what votes", 0);
  }

  @Test
  void aNodeThatDoesNotLookAgainBeforeItDeletesIsCaught() {
    assertCaught(new FakeCluster.Protection(true, false, true, true), "voters without data", 65);
  }

  /// @param firstSeed one that shows the fault saves time; a change of the rules may need later
  ///   ones
  private static void assertCaught(
      FakeCluster.Protection protection, String violated, long firstSeed) {
    List<String> others = new ArrayList<>();
    for (long seed = firstSeed; seed < firstSeed + CONTROL_SEEDS; seed++) {
      try {
        new Run(seed, protection).toItsEnd();
      } catch (AssertionError e) {
        if (String.valueOf(e.getMessage()).contains(violated)) {
          return;
        }
        others.add("seed %d: %s".formatted(seed, e.getMessage()));
      }
    }
    fail("nothing caught that %s; instead: %s", violated, others);
  }

  private static final class Run {
    private final long seed;
    private final Random random;
    private final FakeCluster cluster;
    private final List<ClusterState> history = new ArrayList<>();
    private final Set<Long> ended = new HashSet<>();
    private final Map<Integer, Set<String>> votersBefore = new HashMap<>();

    /// Ended moves, until their shard has a newer fence and the voters of its placement. The
    /// document cannot tell, because it keeps only the last moves that have ended.
    private final List<Move> inDoubt = new ArrayList<>();

    private final boolean fromOneNode;
    private final boolean changesReplication;
    private int replicationChanges;
    private int disks;

    Run(long seed, FakeCluster.Protection protection) {
      this(seed, protection, false);
    }

    Run(long seed, FakeCluster.Protection protection, boolean changesReplication) {
      this.changesReplication = changesReplication;
      this.seed = seed;
      this.random = new Random(seed);
      this.fromOneNode = !changesReplication && random.nextInt(8) == 0;
      int nodes =
          changesReplication ? 5 + random.nextInt(3) : fromOneNode ? 1 : 3 + random.nextInt(2);
      List<String> names = new ArrayList<>();
      for (int i = 0; i < nodes; i++) {
        names.add("n" + i);
      }
      List<String> holders = names.subList(0, Math.min(3, nodes));
      this.cluster =
          new FakeCluster(
              random,
              States.of(
                  fromOneNode && random.nextBoolean() ? 1 : 3,
                  names,
                  Collections.nCopies(4, holders)),
              protection);
      history.add(cluster.document());
    }

    int toItsEnd() {
      if (changesReplication) {
        setReplication(random.nextBoolean() ? 1 : 5);
        check(0);
      }
      for (int step = 0; step < STEPS; step++) {
        chance();
        check(step);
      }
      peace();
      return ended.size();
    }

    private void chance() {
      int dice = random.nextInt(100);
      if (dice < 28) {
        someMove(cluster.document());
      } else if (dice < 30) {
        cluster.repair(cluster.document(), someShard());
      } else if (dice < 38) {
        // Deposed without knowing it.
        ClusterState old = someOldDocument();
        if (random.nextInt(10) == 0) {
          cluster.repair(old, someShard());
        } else {
          someMove(old);
        }
      } else if (dice < 55) {
        cluster.deliver();
      } else if (dice < 65) {
        cluster.hear(someStore(), random.nextBoolean() ? cluster.document() : someOldDocument());
      } else if (dice < 85) {
        cluster.tend(someStore(), someShard());
      } else if (dice < 88) {
        cluster.unseat(someShard());
      } else if (dice < 93) {
        cluster.start(someStore());
      } else if (dice < 95) {
        cluster.stop(someStore());
      } else if (!changesReplication || dice == 95) {
        // The moves of other verbs make the cluster refuse a change, so they are rarer then.
        someVerb();
      } else if (dice == 96) {
        setReplication(1 + 2 * random.nextInt(4));
      }
    }

    private void setReplication(int replicas) {
      int before = cluster.document().replication();
      cluster.decide(verbs -> verbs.setReplication(replicas, facts(), Map.of()));
      if (cluster.document().replication() != before) {
        replicationChanges++;
        assertThat(RebalancePlanner.projected(cluster.document()).stream().skip(1))
            .as("seed %d: the plan", seed)
            .allMatch(stores -> stores.size() == replicas);
      }
    }

    private ClusterState someOldDocument() {
      return history.get(Math.max(0, history.size() - 1 - random.nextInt(40)));
    }

    private void someMove(ClusterState read) {
      List<Move> due = NextMoveStep.dueMoves(read, cluster.silent());
      if (!due.isEmpty()) {
        cluster.move(read, due.get(random.nextInt(due.size())));
      }
    }

    private String someStore() {
      List<Member> members = cluster.document().members();
      return members.get(random.nextInt(members.size())).storeId();
    }

    private int someShard() {
      return cluster.shards().get(random.nextInt(cluster.shards().size()));
    }

    private String someNode() {
      List<Member> nodes = cluster.document().belonging().toList();
      return nodes.get(random.nextInt(nodes.size())).name();
    }

    private void someVerb() {
      String node = someNode();
      switch (random.nextInt(13)) {
        case 0 -> cluster.decide(verbs -> verbs.drain(node, facts()));
        case 1 -> cluster.decide(verbs -> verbs.undrain(node));
        case 2 -> remove(node);
        case 3, 4 -> cluster.decide(AdminCommands::rebalance);
        case 5 ->
            cluster.decide(random.nextBoolean() ? AdminCommands::pause : AdminCommands::resume);
        case 6, 7 -> cluster.decide(verbs -> verbs.moveShard(someShard(), node, someNode()));
        case 8 -> cancelOne();
        case 9 -> join("n" + random.nextInt(NODES_MAX));
        case 10 -> cluster.decide(verbs -> verbs.limit(1 + random.nextInt(4), null));
        case 11 -> rebuild(someStore(), someShard());
        default -> {
          if (random.nextInt(3) == 0) {
            cluster.wipe(someStore());
          } else {
            replace(node);
          }
        }
      }
    }

    private void cancelOne() {
      List<Move> open = cluster.document().moves().open();
      if (!open.isEmpty()) {
        long id = open.get(random.nextInt(open.size())).id();
        cluster.decide(verbs -> verbs.cancel(id));
      }
    }

    /// A replica is damaged, as its node says.
    private void rebuild(String store, int shard) {
      ClusterState before = cluster.document();
      if (RebuildPlanner.rebuild(before, store, shard, 0)
          instanceof ClusterDecision.Accepted(var next)) {
        cluster.write(before, next);
      }
    }

    private AdminCommands.Facts facts() {
      List<String> up =
          cluster.document().members().stream().map(Member::storeId).filter(cluster::isUp).toList();
      return new AdminCommands.Facts(
          up,
          Map.of(),
          up.stream().collect(Collectors.toMap(store -> store, _ -> 1L)),
          cluster.shards().stream().filter(shard -> !cluster.isLed(shard)).toList());
    }

    private void remove(String node) {
      String store = cluster.document().node(node).orElseThrow().storeId();
      @Nullable List<Integer> holds =
          cluster.isUp(store) ? List.copyOf(cluster.copiesOf(store)) : null;
      List<Integer> named =
          cluster.shards().stream()
              .filter(shard -> !cluster.isLed(shard) || cluster.voters(shard).contains(store))
              .toList();
      cluster.decide(verbs -> verbs.remove(node, holds, named));
    }

    private void replace(String node) {
      String store = cluster.document().node(node).orElseThrow().storeId();
      if (cluster.isUp(store)) {
        return;
      }
      if (random.nextBoolean()) {
        join(node);
      } else {
        String with = random.nextBoolean() ? "" : someNode();
        cluster.decide(verbs -> verbs.replace(node, with, facts()));
      }
    }

    /// A node with a new disk, under a name that may be taken.
    private void join(String name) {
      ClusterState before = cluster.document();
      boolean lost = before.node(name).filter(member -> cluster.isUp(member.storeId())).isEmpty();
      Member like = States.member(name, "");
      Member self =
          new Member(
              name,
              name + "#" + disks++,
              like.grpcAddress(),
              like.raftAddress(),
              "",
              "1.0",
              1,
              Member.State.ACTIVE);
      if (lost
          && NodeRegistration.introduce(before, self)
              instanceof ClusterDecision.Accepted(var next)) {
        cluster.write(before, next);
      }
    }

    private void check(int step) {
      String at = "-Dringhold.seed=%d, step %d".formatted(seed, step);
      ClusterState now = cluster.document();
      ClusterState last = history.getLast();
      if (!now.equals(last)) {
        assertThat(now.epoch()).as(at).isEqualTo(last.epoch() + 1);
        history.add(now);
        checkEnds(at, last, now);
      }
      for (int shard : cluster.shards()) {
        checkVoters("%s, shard %d".formatted(at, shard), now, shard);
      }
    }

    private void checkEnds(String at, ClusterState last, ClusterState now) {
      Set<Long> open = now.moves().open().stream().map(Move::id).collect(Collectors.toSet());
      assertThat(open).as(at).hasSameSizeAs(now.moves().open()).noneMatch(ended::contains);
      assertThat(open).as(at).allMatch(id -> id < now.nextId());
      last.moves().open().stream()
          .map(Move::id)
          .filter(id -> !open.contains(id))
          .forEach(id -> {
            assertThat(ended.add(id)).as(at + ": ended twice: " + id).isTrue();
            assertThat(now.moves().ended()).as(at).anyMatch(move -> move.id() == id);
            now.moves().ended().stream().filter(move -> move.id() == id).forEach(inDoubt::add);
          });
    }

    private void checkVoters(String at, ClusterState now, int shard) {
      Set<String> voters = cluster.voters(shard);
      assertThat(voters)
          .as(at + ": voters without data")
          .allMatch(store -> cluster.isWiped(store) || cluster.copiesOf(store).contains(shard));
      assertThat(voters.stream().filter(store -> !cluster.isWiped(store)).count() * 2)
          .as(at + ": majority of " + voters)
          .isGreaterThan(voters.size());
      Set<String> before = votersBefore.getOrDefault(shard, voters);
      assertThat(voters.stream().filter(store -> !before.contains(store)).count())
          .as(at + ": one comes at a time")
          .isLessThanOrEqualTo(1);
      votersBefore.put(shard, Set.copyOf(voters));
      assertThat(now.storesOf(shard)).as(at).doesNotHaveDuplicates().isNotEmpty();
      assertThat(
              now.storesOf(shard).stream()
                  .flatMap(store -> now.store(store).stream())
                  .filter(Member::belongs)
                  .map(Member::name))
          .as(at + ": distinct nodes")
          .doesNotHaveDuplicates();
      if (voters.equals(Set.copyOf(now.storesOf(shard)))) {
        inDoubt.removeIf(move -> move.shard() == shard && move.fence() < cluster.fence(shard));
      }
      if (now.moves().open().stream().noneMatch(move -> mayBeSwapped(move, shard))
          && inDoubt.stream().noneMatch(move -> mayBeSwapped(move, shard))) {
        assertThat(voters)
            .as(at + ": the placement is what votes")
            .isEqualTo(new HashSet<>(now.storesOf(shard)));
      }
    }

    /// An order of it may be on its way; one of a move that was called off is mended when it has
    /// gone through.
    private static boolean mayBeSwapped(Move move, int shard) {
      return move.shard() == shard
          && switch (move.phase()) {
            case SWAPPING -> true;
            case PLANNED, CANCELLED -> move.fence() > 0;
            case COPYING, CLEANING, DONE -> false;
          };
    }

    /// No more faults and verbs, but for those that mend: every move ends, and what is left over is
    /// deleted.
    private void peace() {
      cluster.decide(AdminCommands::resume);
      check(STEPS);
      cluster.document().members().forEach(member -> cluster.start(member.storeId()));
      for (int step = STEPS; !isAtRest(); step++) {
        assertThat(step)
            .as(() -> "seed %d does not come to rest: %s".formatted(seed, rest()))
            .isLessThan(STEPS + STEPS_TO_REST);
        int dice = random.nextInt(100);
        if (dice < 35) {
          someMove(cluster.document());
        } else if (dice < 40) {
          cluster.repair(cluster.document(), someShard());
        } else if (dice < 60) {
          cluster.deliver();
        } else if (dice < 75) {
          cluster.hear(someStore(), cluster.document());
        } else if (dice < 99) {
          cluster.tend(someStore(), someShard());
        } else if (random.nextBoolean()) {
          cluster.decide(AdminCommands::rebalance);
        } else {
          cluster.document().belonging().toList().stream()
              .filter(member -> cluster.isWiped(member.storeId()))
              .map(Member::name)
              .findFirst()
              .ifPresent(node -> {
                if (random.nextBoolean()) {
                  join(node);
                } else {
                  cluster.decide(verbs -> verbs.replace(node, "", facts()));
                }
              });
        }
        check(step);
      }
    }

    private boolean isAtRest() {
      ClusterState now = cluster.document();
      return now.moves().open().isEmpty()
          && (!changesReplication || hasAllReplicas(now))
          && now.members().stream()
              .allMatch(
                  m -> m.state() == Member.State.ACTIVE || now.shardsOf(m.storeId()).isEmpty())
          && cluster.shards().stream()
              .allMatch(shard ->
                  cluster.voters(shard).equals(Set.copyOf(now.storesOf(shard)))
                      && now.storesOf(shard).stream().noneMatch(cluster::isWiped)
                      && cluster.disksWithCopies().stream()
                          .filter(store -> cluster.copiesOf(store).contains(shard))
                          .allMatch(store -> now.storesOf(shard).contains(store)));
    }

    private static boolean hasAllReplicas(ClusterState now) {
      return now.metaVoters().size() == RebalancePlanner.metaVotersWanted(now)
          && now.placement().stream().allMatch(stores -> stores.size() == now.replicasWanted());
    }

    private String rest() {
      ClusterState now = cluster.document();
      return "moves %s; members %s; placement %s %s; voters %s; copies %s"
          .formatted(
              now.moves().open(),
              now.members().stream().map(m -> m.storeId() + " " + m.state()).toList(),
              now.metaVoters(),
              now.placement(),
              cluster.shards().stream().map(cluster::voters).toList(),
              cluster.disksWithCopies().stream()
                  .collect(
                      Collectors.toMap(
                          store -> store,
                          store -> Objects.requireNonNull(cluster.copiesOf(store)))));
    }
  }
}
