package io.ringhold.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WeightPlannerTest {
  private static final long GIB = 1L << 30;
  private static final int SEEDS = Boolean.getBoolean("ringhold.soak") ? 3_000 : 60;

  /// These run before the new seeds. Only they are counted, so the count cannot fail by chance.
  private static final int FIXED_SEEDS = 60;

  @Test
  void aLargeShardIsExchangedForASmallOne() {
    assertThat(even("a a b b", sizes(16, 16, 2, 2), 16)).isEqualTo("b a a b");
  }

  @Test
  void aDiskWithoutRoomGetsNothing() {
    assertThat(even("a a b b", sizes(16, 16, 2, 2), 15)).isEqualTo("a a b b");
  }

  @Test
  void aNodeWithOneReplicaMoreOnlyGives() {
    assertThat(even("a a b", sizes(8, 8, 1), 99)).isEqualTo("b a b");
  }

  @Test
  void leadersAreExchangedWhereEveryNodeHoldsEverything() {
    assertThat(even("ab ab ba ba", reads(5_000, 5_000, 0, 0), 0)).isEqualTo("ba ab ab ba");
  }

  @Test
  void littleDataAndLittleLoadStayWhereTheyAre() {
    assertThat(even("a a b b", sizes(1, 1, 0, 0), 99)).isEqualTo("a a b b");
    assertThat(even("a a b b", reads(1_000, 1_000, 0, 0), 99)).isEqualTo("a a b b");
  }

  @Test
  void anExcessIsNotHandedAround() {
    assertThat(even("a a b b", reads(50_000, 900, 0, 0), 99)).isEqualTo("a a b b");
    assertThat(even("a a b", reads(9_000, 9_000, 8_000), 99)).isEqualTo("a a b");
  }

  @Test
  void theLoadIsNotEvenedOutAtTheCostOfTheBytes() {
    var busy = new ShardWeight(8 * GIB, 5_000, 0);
    var weights = List.of(busy, busy, new ShardWeight(16 * GIB, 0, 0));
    assertThat(even("a a b", weights, 99)).isEqualTo("a a b");
    assertThat(even("a a b", reads(5_000, 5_000, 0), 99)).isEqualTo("b a b");
  }

  /// Each round measures anew, and is off by up to 3 %.
  @Test
  void plansComeToRestNeverGoBackAndKeepZonesAndCounts() {
    int improved = 0;
    long firstSeed = Long.getLong("ringhold.seed", System.nanoTime());
    System.out.println("WeightPlannerTest: -Dringhold.seed=" + firstSeed);
    for (int trial = 0; trial < FIXED_SEEDS + SEEDS; trial++) {
      long seed = trial < FIXED_SEEDS ? trial : firstSeed + trial - FIXED_SEEDS;
      var random = new Random(seed * 7_919L);
      int zones = 1 + random.nextInt(5);
      List<Node> nodes =
          IntStream.range(0, 4 + random.nextInt(5))
              .mapToObj(node -> new Node("n" + node, "z" + random.nextInt(zones)))
              .toList();
      int shards = nodes.size() + random.nextInt(12);
      List<ShardWeight> weights =
          Stream.generate(() ->
                  new ShardWeight(
                      skewed(random, 16 * GIB), skewed(random, 18_000), skewed(random, 4_000)))
              .limit(shards)
              .toList();
      int replication = 1 + random.nextInt(4);
      // A rebalance evens out the counts before it looks at the weights.
      var first = PlacementPlanner.plan(nodes, shards, replication);
      var now = PlacementPlanner.replan(first, nodes, replication).replicas();
      Set<List<List<String>>> seen = new HashSet<>(Set.of(now));
      for (int quiet = 0; quiet < 4; quiet++) {
        var measured = weights.stream().map(weight -> wavering(weight, random)).toList();
        var next = WeightPlanner.even(now, nodes, measured, room(nodes, 999));
        if (!next.equals(now)) {
          assertThat(seen.add(next)).as("seed %d reaches a new placement", seed).isTrue();
          assertThat(seen).as("seed %d", seed).hasSizeLessThan(10);
          check("seed " + seed, now, next, nodes, measured);
          now = next;
          quiet = 0;
        }
      }
      improved += trial < FIXED_SEEDS && seen.size() > 1 ? 1 : 0;
    }
    assertThat(improved).isGreaterThan(FIXED_SEEDS / 2);
  }

  private static void check(
      String seed,
      List<List<String>> before,
      List<List<String>> after,
      List<Node> nodes,
      List<ShardWeight> weights) {
    var placed = new Placement(1, after);
    assertThat(PlacementPlanner.replan(placed, nodes, before.get(0).size()))
        .as(seed)
        .isEqualTo(placed);
    assertThat(MovePlanner.moves(new Placement(0, before), placed, nodes))
        .as(seed)
        .extracting(Move::shard)
        .doesNotHaveDuplicates();
    for (int shard = 0; shard < before.size(); shard++) {
      assertThat(zones(after.get(shard), nodes))
          .as(seed)
          .isGreaterThanOrEqualTo(zones(before.get(shard), nodes));
    }
    List<Integer> trends = new ArrayList<>();
    for (var measure : List.<ToLongFunction<NodeWeight>>of(NodeWeight::bytes, NodeWeight::load)) {
      long slackMin = trends.isEmpty() ? GIB : 1_000;
      trends.add(
          Double.compare(
              excess(nodeWeights(after, nodes, weights).mapToLong(measure).toArray(), slackMin),
              excess(nodeWeights(before, nodes, weights).mapToLong(measure).toArray(), slackMin)));
    }
    assertThat(trends).as(seed).contains(-1).doesNotContain(1);
    var reversed = new ArrayList<>(nodes);
    Collections.reverse(reversed);
    assertThat(WeightPlanner.even(before, reversed, weights, room(nodes, 999)))
        .as(seed)
        .isEqualTo(after);
  }

  private static Stream<NodeWeight> nodeWeights(
      List<List<String>> placement, List<Node> nodes, List<ShardWeight> weights) {
    return nodes.stream().map(node -> NodeWeight.on(node.name(), placement, weights));
  }

  private static double excess(long[] amounts, long slackMin) {
    long mean = LongStream.of(amounts).sum() / amounts.length;
    long limit = mean + Math.max(slackMin, mean / 4);
    return LongStream.of(amounts)
        .mapToDouble(amount -> Math.pow((double) Math.max(0, amount - limit), 2))
        .sum();
  }

  private static long zones(List<String> replicas, List<Node> nodes) {
    return nodes.stream()
        .filter(node -> replicas.contains(node.name()))
        .map(Node::zone)
        .distinct()
        .count();
  }

  private static long skewed(Random random, long most) {
    return (long) (most * Math.pow(random.nextDouble(), 3));
  }

  private static ShardWeight wavering(ShardWeight weight, Random random) {
    return new ShardWeight(
        weight.bytes() * random.nextInt(97, 104) / 100,
        weight.leading() * random.nextInt(97, 104) / 100,
        weight.following() * random.nextInt(97, 104) / 100);
  }

  /// @param placement a word for each shard, with a letter for each replica
  private static String even(String placement, List<ShardWeight> weights, long roomGib) {
    List<Node> nodes = List.of(new Node("a", ""), new Node("b", ""));
    var replicas =
        Stream.of(placement.split(" ", -1))
            .map(word -> word.chars().mapToObj(Character::toString).toList())
            .toList();
    return WeightPlanner.even(replicas, nodes, weights, room(nodes, roomGib)).stream()
        .map(shard -> String.join("", shard))
        .collect(Collectors.joining(" "));
  }

  private static Map<String, Long> room(List<Node> nodes, long gib) {
    return nodes.stream().collect(Collectors.toMap(Node::name, node -> gib * GIB));
  }

  private static List<ShardWeight> sizes(long... gib) {
    return LongStream.of(gib).mapToObj(size -> new ShardWeight(size * GIB, 0, 0)).toList();
  }

  private static List<ShardWeight> reads(long... perSecond) {
    return LongStream.of(perSecond).mapToObj(reads -> new ShardWeight(0, reads, 0)).toList();
  }
}
