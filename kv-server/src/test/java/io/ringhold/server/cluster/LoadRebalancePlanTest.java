package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.ring.Arc;
import io.ringhold.ring.Node;
import io.ringhold.ring.NodeWeight;
import io.ringhold.ring.PlacementPlanner;
import io.ringhold.ring.Zones;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Rebalances of clusters whose load comes from some busy tags.
class LoadRebalancePlanTest {
  private static final long GIB = 1L << 30;
  private static final int SEEDS = Boolean.getBoolean("ringhold.soak") ? 1_000 : 15;

  /// These run before the new seeds. Only they are counted, so the count cannot fail by chance.
  private static final int FIXED_SEEDS = 15;

  /// Hashes of tags, each with 6,000 writes a second. These two lie in shard 0.
  private static final List<Long> TWO_TAGS = List.of(1L << 58, 1L << 59);

  private static final ClusterState SIX = cluster("xyzxyz", 6);

  @Test
  void aHotShardIsSplitBetweenItsTagsAndOneHalfGoesToIdleNodes() {
    LoadRebalancePlan weighing = LoadRebalancePlan.of(loads(SIX, TWO_TAGS), 0);
    ClusterState next = weighing.next();
    assertThat(weighing.note())
        .startsWith("shard 0 is hot, with 12,000 requests a second: a rebal");
    assertThat(next.epoch()).isEqualTo(SIX.epoch() + 1);
    assertThat(next.split()).isEqualTo(new Split(0, TWO_TAGS.getLast(), false));
    assertThat(NextMoveStep.dueMoves(next, Set.of())).isEmpty();
    assertThat(ClusterStateCodec.decode(ClusterStateCodec.encode(next))).isEqualTo(next);

    ClusterState done = carriedOut(next);
    assertThat(done.storesOf(0)).doesNotContainAnyElementsOf(done.storesOf(6));
    assertThat(mostLoad(done, TWO_TAGS)).isEqualTo(6_000);
    assertThat(atRest(done, TWO_TAGS, "").shards()).isEqualTo(7);
  }

  @Test
  void aHotShardIsSplitInAClusterWithTheFewestShards() {
    for (String zones : List.of("xxxx", "xxxxx", "xyzxyz")) {
      assertThat(atRest(cluster(zones, 2), TWO_TAGS, zones).shards()).as(zones).isEqualTo(3);
    }
  }

  @Test
  void threeNodesWithThreeReplicasAreNeverSplit() {
    assertNotSplit(loads(cluster("xyz", 1), TWO_TAGS), "every node holds it already");
    assertNotSplit(loads(cluster("xxx", 4), TWO_TAGS), "every node holds it already");
    assertThat(ShardLoads.matter(cluster("xyz", 1))).isFalse();
  }

  @Test
  void aSplitThatWouldNotHelpIsNotMade() {
    assertNotSplit(loads(SIX, List.of(5L)), "one key or {tag}");
    assertNotSplit(loads(cluster("xxxx", 11), TWO_TAGS), "11 shards are enough for 4 nodes");
    List<Long> everywhere =
        SIX.sharding().starts().stream()
            .flatMap(start -> TWO_TAGS.stream().map(tag -> start + tag))
            .toList();
    assertNotSplit(loads(SIX, everywhere), "the other nodes are busy too");
  }

  @Test
  void followersThatServeReadsAreNotIdle() {
    ClusterState state = twoGroupsOfThree();
    assertNotSplit(readFrom(state, 3), "the other nodes are busy too");
    assertThat(LoadRebalancePlan.of(readFrom(state, 1), 0).next().split()).isNotNull();
  }

  @Test
  void followersOfASharedLeaderAreNotIdle() {
    ClusterState state = ColocatedShards.of(twoGroupsOfThree()).getLast().withOneLeader();
    ShardLoads hot = loads(state, TWO_TAGS);
    var minutes = Collections.nCopies(RequestRates.MINUTES, new RequestRates.Minute(4_500, 0));
    var reads = List.of(new RequestRates(minutes, OptionalLong.empty()));
    var shards = new ArrayList<>(hot.shards());
    List.of(1, 3, 5)
        .forEach(at -> shards.set(at, ShardLoads.Shard.of(OptionalLong.of(GIB), reads)));

    assertNotSplit(new ShardLoads(state, shards, hot.room(), true), "the other nodes are busy too");
  }

  /// Three nodes hold the even shards, and the others the odd ones. Each node leads one.
  private static ClusterState twoGroupsOfThree() {
    var others =
        SIX.members().stream().map(Member::storeId).filter(at -> !SIX.isPlaced(0, at)).toList();
    List<List<String>> placement = new ArrayList<>();
    for (int shard = 0; shard < 6; shard++) {
      var stores = new ArrayList<>(shard % 2 == 0 ? SIX.storesOf(0) : others);
      Collections.rotate(stores, shard / 2);
      placement.add(stores);
    }
    return SIX.withShards(placement, SIX.sharding());
  }

  /// So many replicas of shards 0 and 1 share 9,000 reads a second.
  private static ShardLoads readFrom(ClusterState state, int replicas) {
    ShardLoads idle = loads(state, List.of());
    var minutes =
        Collections.nCopies(RequestRates.MINUTES, new RequestRates.Minute(9_000L / replicas, 0));
    var each = Collections.nCopies(replicas, new RequestRates(minutes, OptionalLong.of(5)));
    var shards = new ArrayList<>(idle.shards());
    Collections.fill(shards.subList(0, 2), ShardLoads.Shard.of(OptionalLong.of(GIB), each));
    return new ShardLoads(state, shards, idle.room(), true);
  }

  @Test
  void aBurstOrAYoungMeasurementSplitsNothing() {
    ShardLoads.Shard hot = loads(SIX, TWO_TAGS).shards().getFirst();
    var minutes = new ArrayList<>(hot.demand().minutes());
    minutes.removeLast();
    assertNotSplit(with(hot.bytes(), minutes, hot.demand().border()), "only 9 of 10 minutes");
    minutes.add(new RequestRates.Minute(0, 4_999));
    assertNotSplit(with(hot.bytes(), minutes, hot.demand().border()), "has not lasted");
    assertNotSplit(with(hot.bytes(), minutes, OptionalLong.empty()), "has not lasted");
    var all = hot.demand().minutes();
    assertNotSplit(with(hot.bytes(), all, OptionalLong.of(-1)), "has not lasted");
    assertNotSplit(with(OptionalLong.empty(), all, hot.demand().border()), "being compacted");
  }

  @Test
  void nothingIsSplitWhileAnythingElseIsTheMatter() {
    Member resting = SIX.members().getLast().in(Member.State.MAINTENANCE);
    Map.of(
            "paused", SIX.withMoves(MoveQueue.NONE.withPaused(true)),
            "being split or moved", Split.half(SIX, 3),
            "not in service", SIX.with(resting),
            "not spread", cluster("xyzxyz", 1),
            "upgrade", SIX.withFeatureLevel(1))
        .forEach((why, state) -> assertNotSplit(loads(state, TWO_TAGS), why));
    ShardLoads loads = loads(SIX, TWO_TAGS);
    assertNotSplit(new ShardLoads(SIX, loads.shards(), loads.room(), false), "not in service");
    assertNotSplit(new ShardLoads(SIX, loads.shards(), Map.of(), true), "not in service");
  }

  @Test
  void bothHalvesNeedRoomInTheirZones() {
    ShardLoads loads = loads(SIX, TWO_TAGS);
    Member leader = SIX.store(SIX.storesOf(0).getFirst()).orElseThrow();
    for (Member full : SIX.members()) {
      if (full.zone().equals(leader.zone())) {
        var room = new HashMap<>(loads.room());
        room.put(full.storeId(), GIB);
        assertNotSplit(
            new ShardLoads(SIX, loads.shards(), room, true),
            full.equals(leader) ? "node " + full.name() + " is too full" : "no idle node could");
      }
    }
  }

  @Test
  void twoBusyShardsWithOneLeaderGetTwoWithoutAMove() {
    ClusterState state = cluster("xyz", 6);
    List<Long> tags =
        IntStream.range(0, 6)
            .filter(shard -> state.storesOf(shard).getFirst().equals("disk-n0"))
            .mapToObj(state.sharding().starts()::get)
            .toList();
    LoadRebalancePlan weighing = LoadRebalancePlan.of(loads(state, tags), 0);
    assertThat(weighing.leaders(state)).isEqualTo(2);
    assertThat(weighing.next().moves().open()).isEmpty();
    assertThat(mostLoad(weighing.next(), tags)).isLessThan(mostLoad(state, tags));
  }

  @Test
  void aRebalanceLeavesASharedLeaderToThePolicyThatChoseIt() {
    ClusterState shared = ColocatedShards.of(cluster("xyz", 6)).getFirst().withOneLeader();

    for (int first = 0; first < 6; first++) {
      for (int second = 0; second < first; second++) {
        var busy =
            List.of(shared.sharding().starts().get(first), shared.sharding().starts().get(second));
        LoadRebalancePlan plan = LoadRebalancePlan.of(loads(shared, busy), 0);
        assertThat(plan.next().placement()).isEqualTo(shared.placement());
        assertThat(plan.note()).isEmpty();
      }
    }
  }

  @Test
  void underAWanderingLoadTheOperatorAlwaysComesToRestWithFewShards() {
    int grown = 0;
    long firstSeed = Long.getLong("ringhold.seed", System.nanoTime());
    System.out.println("LoadRebalancePlanTest: -Dringhold.seed=" + firstSeed);
    for (int trial = 0; trial < FIXED_SEEDS + SEEDS; trial++) {
      long seed = trial < FIXED_SEEDS ? trial : firstSeed + trial - FIXED_SEEDS;
      var random = new Random(seed * 7_919L);
      String zones =
          random
              .ints(4L + random.nextInt(5), 0, 1 + random.nextInt(3))
              .mapToObj(Integer::toString)
              .collect(Collectors.joining());
      ClusterState state = cluster(zones, zones.length());
      for (int day = 0; day < 4; day++) {
        long near = random.nextLong();
        var tags = random.longs(2L + random.nextInt(5)).mapToObj(at -> near + (at >>> 4)).toList();
        state = atRest(state, tags, "seed " + seed);
        assertThat(atRest(state, List.of(), "seed " + seed).shards()).isEqualTo(state.shards());
      }
      assertThat(state.shards()).as("seed %d", seed).isLessThanOrEqualTo(2 * zones.length() + 2);
      grown += trial < FIXED_SEEDS && state.shards() > zones.length() ? 1 : 0;
    }
    assertThat(grown).isGreaterThan(FIXED_SEEDS / 2);
  }

  /// Rebalances as the operator does: for as long as a dry run finds something.
  private static ClusterState atRest(ClusterState from, List<Long> tags, String seed) {
    Set<List<List<String>>> seen = new HashSet<>();
    ClusterState state = from;
    while (true) {
      assertThat(seen.add(RebalancePlanner.projected(state)))
          .as("%s never goes back", seed)
          .isTrue();
      assertThat(seen).as(seed).hasSizeLessThan(20);
      LoadRebalancePlan weighing =
          ShardLoads.matter(state)
              ? LoadRebalancePlan.of(loads(state, tags), 0)
              : new LoadRebalancePlan(
                  ((ClusterDecision.Accepted) AdminCommands.on(state, 0).rebalance()).next(), "");
      ClusterState next = weighing.next();
      if (next.split() == null && next.moves().open().isEmpty() && weighing.leaders(state) == 0) {
        return state;
      }
      state = carriedOut(next);
      if (next.split() instanceof Split split) {
        assertThat(RebalancePlanner.even(state, "", 0))
            .as(seed)
            .noneMatch(move -> move.shard() == split.shard());
      }
    }
  }

  private static ClusterState carriedOut(ClusterState planned) {
    ClusterState state = planned.split() instanceof Split split ? split.done(planned, 0) : planned;
    long most = Zones.replicasMax(planned.active().stream().map(Member::asDisk).toList(), 3);
    for (Move move : planned.moves().open()) {
      List<String> stores = RebalancePlanner.after(state.storesOf(move.shard()), move);
      state = state.withStoresOf(move.shard(), stores);
      if (move.shard() != ClusterState.META) {
        var zones = stores.stream().map(at -> planned.store(at).orElseThrow().zone()).toList();
        assertThat(zones).hasSize(3).allMatch(zone -> Collections.frequency(zones, zone) <= most);
      }
    }
    return LeaderPlacement.spread(state.withMoves(MoveQueue.NONE));
  }

  private static void assertNotSplit(ShardLoads loads, String why) {
    assertThat(HotShardSplitPolicy.of(loads, 0).getFirst().words())
        .contains("is not split because", why);
    assertThat(LoadRebalancePlan.of(loads, 0).next().split()).isEqualTo(loads.state().split());
  }

  private static long mostLoad(ClusterState state, List<Long> tags) {
    var weights = loads(state, tags).weights();
    return state.members().stream()
        .mapToLong(member -> NodeWeight.on(member.storeId(), state.placement(), weights).load())
        .max()
        .orElseThrow();
  }

  /// @param zones a letter for each node
  private static ClusterState cluster(String zones, int shards) {
    List<Node> nodes =
        IntStream.range(0, zones.length())
            .mapToObj(at -> new Node("n" + at, zones.substring(at, at + 1)))
            .toList();
    var names = nodes.stream().map(Node::name).toList();
    return States.of(3, names, PlacementPlanner.plan(nodes, shards, 3).replicas())
        .withMembers(nodes.stream().map(node -> States.member(node.name(), node.zone())).toList())
        .withFeatureLevel(Feature.SPLITS.level());
  }

  /// The six nodes, with this as shard 0.
  private static ShardLoads with(
      OptionalLong bytes, List<RequestRates.Minute> minutes, OptionalLong border) {
    ShardLoads idle = loads(SIX, List.of());
    var shards = new ArrayList<>(idle.shards());
    shards.set(0, ShardLoads.Shard.of(bytes, List.of(new RequestRates(minutes, border))));
    return new ShardLoads(SIX, shards, idle.room(), true);
  }

  private static ShardLoads loads(ClusterState state, List<Long> tags) {
    return new ShardLoads(
        state,
        IntStream.range(0, state.shards())
            .mapToObj(shard -> shard(state.sharding().arcOf(shard), tags))
            .toList(),
        state.members().stream().collect(Collectors.toMap(Member::storeId, _ -> 99 * GIB)),
        true);
  }

  /// Its part of 20 GiB, and of the tags.
  private static ShardLoads.Shard shard(Arc arc, List<Long> tags) {
    List<Long> own = tags.stream().filter(arc::contains).sorted(Long::compareUnsigned).toList();
    return ShardLoads.Shard.of(
        OptionalLong.of((long) (arc.share() * 20 * GIB)),
        List.of(
            new RequestRates(
                Collections.nCopies(
                    RequestRates.MINUTES, new RequestRates.Minute(0, 6_000L * own.size())),
                own.size() < 2 ? OptionalLong.empty() : OptionalLong.of(own.get(own.size() / 2)))));
  }
}
