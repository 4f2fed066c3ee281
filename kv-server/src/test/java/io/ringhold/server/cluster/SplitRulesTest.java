package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SplitRulesTest {
  private static ClusterState cluster(int nodes, int shards) {
    List<String> names = IntStream.range(0, nodes).mapToObj(i -> "n" + i).toList();
    return States.of(3, names, Collections.nCopies(shards, names.subList(0, 3)))
        .withFeatureLevel(Feature.SPLITS.level());
  }

  /// Carries out a rebalance up to its moves.
  private static ClusterState rebalanced(ClusterState state) {
    ClusterDecision.Accepted begun =
        (ClusterDecision.Accepted) AdminCommands.on(state, 0).rebalance();
    ClusterState now = begun.next();
    while (now.split() != null) {
      now = Objects.requireNonNull(now.split()).done(now, 0);
    }
    return now;
  }

  @ParameterizedTest
  @CsvSource({"4,1,2", "5,1,2", "6,1,2", "7,1,3", "9,1,3", "64,1,22", "9,2,4", "12,4,4", "10,3,6"})
  void aRebalanceMakesFewEqualShards(int nodes, int before, int after) {
    assertThat(Split.missing(cluster(nodes, before))).isEqualTo(after - before);
    ClusterState state = rebalanced(cluster(nodes, before));
    assertThat(state.shards()).isEqualTo(after);
    for (int shard = 0; shard < after; shard++) {
      assertThat(state.sharding().arcOf(shard).share()).isBetween(0.99 / after, 1.01 / after);
    }
    assertThat(holders(state)).hasSize(nodes);
  }

  @Test
  void everyNodeHoldsDataAfterARebalanceWhateverTheZonesAre() {
    var random = new Random(64);
    for (int run = 0; run < 1_000; run++) {
      int nodes = random.nextInt(4, 14);
      int zones = random.nextInt(1, 6);
      List<Member> members =
          IntStream.range(0, nodes)
              .mapToObj(at -> States.member("n" + at, "zone-" + random.nextInt(zones)))
              .toList();
      ClusterState state = rebalanced(cluster(nodes, random.nextInt(1, 4)).withMembers(members));
      assertThat(holders(state)).as("run %d", run).hasSize(nodes);
      assertThat(state.shards()).isLessThanOrEqualTo(nodes);
    }
  }

  /// The disks that hold a shard when the open moves have ended. The meta group does not count.
  private static Set<String> holders(ClusterState state) {
    return RebalancePlanner.projected(state).stream()
        .skip(1)
        .flatMap(List::stream)
        .collect(Collectors.toSet());
  }

  @Test
  void asLongAsEveryNodeHasAllDataNothingIsSplit() {
    assertThat(rebalanced(cluster(3, 1)).shards()).isEqualTo(1);
    assertThat(rebalanced(cluster(5, 12)).shards()).isEqualTo(12);
  }

  @Test
  void aNewShardIsPlacedOnlyWhenItsSplitIsDone() {
    ClusterState begun =
        ((ClusterDecision.Accepted) AdminCommands.on(cluster(3, 1), 0).split(0)).next();
    ClusterState done = Objects.requireNonNull(begun.split()).done(begun, 0);
    assertThat(begun.isPlaced(1, States.disk("n0"))).isFalse();
    assertThat(done.isPlaced(1, States.disk("n0"))).isTrue();
  }

  /// Each would fence the orders of the other, and neither would ever end.
  @Test
  void aMoveThatRunsIsWaitedForAndNoOtherBegins() {
    ClusterState begun =
        ((ClusterDecision.Accepted) AdminCommands.on(cluster(5, 1), 0).split(0)).next();
    var led =
        new NextMoveStep.Group.Led(
            States.disk("n0"),
            begun.storesOf(0),
            false,
            begun.storesOf(0),
            OptionalLong.empty(),
            OptionalLong.empty());
    Split split = Objects.requireNonNull(begun.split());
    assertThat(split.obstacle(begun, led)).isEmpty();
    Move planned =
        new Move(9, 0, States.disk("n1"), States.disk("n4"), Move.Phase.PLANNED, 0, "", 0, 0);
    ClusterState moving = begun.withMoves(MoveQueue.NONE.withOpen(List.of(planned)));
    assertThat(split.obstacle(moving, led)).isEmpty();
    var seen =
        new NextMoveStep.Observed(
            led, new NextMoveStep.Replica.Open(), new NextMoveStep.Replica.Absent());
    assertThat(NextMoveStep.of(moving, planned, seen, Set.of(), 0))
        .isEqualTo(new NextMoveStep.Wait("the shard is being split"));
    Move running = planned.in(Move.Phase.SWAPPING);
    assertThat(split.obstacle(begun.withMoves(MoveQueue.NONE.withOpen(List.of(running))), led))
        .hasValue("a move of the shard runs");
  }

  @Test
  void aShardIsSplitByHandOnceAndNothingMoves() {
    ClusterDecision.Accepted begun =
        (ClusterDecision.Accepted) AdminCommands.on(cluster(5, 1), 0).split(0);
    ClusterState done = Objects.requireNonNull(begun.next().split()).done(begun.next(), 0);
    assertThat(done.shards()).isEqualTo(2);
    assertThat(done.split()).isNull();
    assertThat(done.moves().open()).isEmpty();
  }

  @Test
  void hundredsOfShardsThatCameFromOneAreSpreadEvenlyAndNothingMovesInVain() {
    int shards = Boolean.getBoolean("ringhold.soak") ? 512 : 256;
    ClusterState state = cluster(64, 1);
    while (state.shards() < shards) {
      Sharding sharding = state.sharding();
      int largest =
          IntStream.range(0, state.shards())
              .boxed()
              .max(Comparator.comparingDouble(shard -> sharding.arcOf(shard).share()))
              .orElseThrow();
      ClusterState begun =
          ((ClusterDecision.Accepted) AdminCommands.on(state, 0).split(largest)).next();
      state = Objects.requireNonNull(begun.split()).done(begun, 0);
    }
    ClusterState planned = rebalanced(state);
    Map<String, Long> replicas =
        RebalancePlanner.projected(planned).stream()
            .skip(1) // the meta group
            .flatMap(List::stream)
            .collect(Collectors.groupingBy(store -> store, Collectors.counting()));
    int mean = shards * 3 / 64;
    assertThat(replicas).hasSize(64);
    assertThat(replicas.values()).allMatch(count -> count <= 1.25 * mean);
    // Three nodes held everything: what is more than their part has to go.
    assertThat(planned.moves().open().stream().filter(move -> move.shard() != ClusterState.META))
        .hasSizeLessThanOrEqualTo((shards - mean) * 3);
  }

  private static SizeSplitPolicy sizes(long... bytes) {
    return new SizeSplitPolicy(LongStream.of(bytes).mapToObj(OptionalLong::of).toList(), 10);
  }

  /// Splits as long as something is too large, and nothing but the sizes changes.
  ///
  /// @param bytesOf a shard, after all that it gave away has been left out
  private static ClusterState grown(ClusterState from, ToLongFunction<Arc> bytesOf) {
    ClusterState now = from;
    while (true) {
      Sharding sharding = now.sharding();
      long[] bytes =
          IntStream.range(0, now.shards())
              .mapToLong(shard -> bytesOf.applyAsLong(sharding.arcOf(shard)))
              .toArray();
      Optional<ClusterState> next = sizes(bytes).split(now, _ -> true);
      if (next.isEmpty()) {
        return now;
      }
      now = Objects.requireNonNull(next.get().split()).done(next.get(), 0);
    }
  }

  @Test
  void tooLargeShardsAreSplitUntilNoneIsLeftAndTheirLeadersAreSpread() {
    assertThat(grown(cluster(3, 1), arc -> 10).shards()).isEqualTo(1);
    ClusterState state = grown(cluster(3, 1), arc -> Math.round(30 * arc.share()));
    assertThat(state.shards()).isEqualTo(4);
    assertThat(state.placement()).extracting(List::getFirst).contains("disk-n0", "disk-n1");
    assertThat(state.moves().open()).isEmpty();
  }

  @Test
  void theLimitIsAQuarterOfTheSmallestKnownDiskFrom16To64GiB() {
    assertThat(limitInGib(256, 1_000, 4_000)).isEqualTo(64);
    assertThat(limitInGib(1_000, 100, 1_000)).isEqualTo(25);
    assertThat(limitInGib(10, 10, 10)).as("that of earlier releases").isEqualTo(16);
    assertThat(limitInGib(0, 200, 0)).isEqualTo(50);
    assertThat(limitInGib(0, 0, 0)).isEqualTo(64);
  }

  private static long limitInGib(long... disksInGib) {
    List<Long> disks = LongStream.of(disksInGib).mapToObj(gib -> gib << 30).toList();
    return new SizeSplitPolicy(List.of(), SizeSplitPolicy.MAX).onDisks(disks).max() >> 30;
  }

  /// However large it is, the keys stay in one shard.
  @Test
  void aShardThatIsLargeBecauseOfOneTagIsNotSplitForEver() {
    ToLongFunction<Arc> bytes = arc -> (arc.contains(42) ? 1_000 : 0) + Math.round(4 * arc.share());
    ClusterState state = grown(cluster(3, 1), bytes);
    assertThat(state.shards()).isLessThan(5);
    long[] now =
        IntStream.range(0, state.shards())
            .mapToLong(shard -> bytes.applyAsLong(state.sharding().arcOf(shard)))
            .toArray();
    assertThat(sizes(now).advice(state)).singleElement().asString().contains("{tag}");
    assertThat(sizes(now).why(state, 0)).isEmpty();
  }

  /// What its tables have of other shards' keys says nothing about its own size.
  @Test
  void aShardIsNotSplitWhileAnyStillHasWhatItGaveAway() {
    ClusterState state = cluster(3, 2);
    assertThat(sizes(20, 20).split(state, _ -> true)).isPresent();
    assertThat(sizes(20, 20).why(state, 0)).contains("will be split because");
    SizeSplitPolicy unknown =
        new SizeSplitPolicy(List.of(OptionalLong.of(20), OptionalLong.empty()), 10);
    assertThat(unknown.split(state, _ -> true)).isEmpty();
  }

  @Test
  void aShardIsNotSplitForItsSizeWhileAnythingElseGoesOn() {
    ClusterState state = cluster(4, 2);
    Move move =
        new Move(9, 1, States.disk("n1"), States.disk("n3"), Move.Phase.PLANNED, 0, "", 0, 0);
    ClusterState splitting = sizes(15, 20).split(state, _ -> true).orElseThrow();
    assertThat(splitting.isSplitting(1)).isTrue();
    assertThat(
            Stream.of(
                splitting,
                state.withMoves(MoveQueue.NONE.withOpen(List.of(move))),
                state.withMoves(MoveQueue.NONE.withPaused(true)),
                state.withFeatureLevel(Feature.SPLITS.level() - 1)))
        .allMatch(now -> sizes(15, 20).split(now, _ -> true).isEmpty());
  }

  @Test
  void aShardThatLacksAReplicaIsNotSplitForItsSize() {
    ClusterState state = cluster(3, 2);
    assertThat(sizes(15, 20).split(state, shard -> shard == 0).orElseThrow().isSplitting(0))
        .isTrue();
    List<String> voters = state.storesOf(0);
    assertThat(led(voters, 1).isWhole()).isTrue();
    assertThat(led(voters, 2).isWhole()).isFalse();
  }

  private static NextMoveStep.Group.Led led(List<String> voters, int firstInReach) {
    return new NextMoveStep.Group.Led(
        voters.getFirst(),
        voters,
        false,
        voters.subList(firstInReach, voters.size()),
        OptionalLong.empty(),
        OptionalLong.empty());
  }
}
