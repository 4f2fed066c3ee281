package io.ringhold.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementPlannerTest {
  private static final Node A = new Node("a", "");
  private static final Node B = new Node("b", "");

  @ParameterizedTest
  @CsvSource({"12, 6, 1", "12, 9, 3", "64, 9, 1", "256, 30, 3"})
  void aGrowingClusterKeepsItsShardsOnDisjointSetsOfNodes(int shards, int count, int zones) {
    List<Node> nodes = nodes(count, zones);
    Placement first = PlacementPlanner.plan(nodes.subList(0, 3), shards, 3);
    Placement grown = PlacementPlanner.replan(first, nodes, 3);
    assertThat(grown.replicas().stream().map(Set::copyOf).distinct()).hasSize(count / 3);
    assertThat(MovePlanner.moves(first, grown, nodes))
        .hasSizeLessThanOrEqualTo(3 * shards - 3 * (3 * shards / count));
  }

  @Test
  void theReplicasOfNodesThatLeaveGoToNodesThatShareShards() {
    var before =
        new Placement(
            1,
            List.of(
                List.of("0", "1", "2"), List.of("3", "4", "5"),
                List.of("0", "1", "x"), List.of("3", "4", "x"),
                List.of("1", "2", "x"), List.of("4", "5", "x"),
                List.of("0", "x", "y"), List.of("3", "x", "y")));
    Placement after = PlacementPlanner.replan(before, nodes(6, 1), 3);
    assertThat(after.replicas().stream().map(Set::copyOf).distinct())
        .containsExactlyInAnyOrder(Set.of("0", "1", "2"), Set.of("3", "4", "5"));
  }

  private static List<Node> nodes(int count, int zones) {
    return IntStream.range(0, count).mapToObj(i -> new Node("" + i, "z" + i % zones)).toList();
  }

  @Test
  void refusesMoreReplicasThanNodes() {
    assertThatThrownBy(() -> PlacementPlanner.plan(List.of(A, B), 12, 3))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("3 replicas of each shard do not fit on 2 nodes");
  }

  @Test
  void refusesTwoNodesOfOneName() {
    assertThatThrownBy(() -> PlacementPlanner.plan(List.of(A, A), 12, 1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("two nodes have the same name");
  }
}
