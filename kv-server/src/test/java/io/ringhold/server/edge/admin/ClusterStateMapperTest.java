package io.ringhold.server.edge.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.AdminCommands;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Split;
import io.ringhold.server.cluster.States;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterStateMapperTest {
  @Test
  void aSplitCountsUntilItEndsAlthoughItsShardIsNeededNoMore() {
    ClusterState four =
        States.of(3, List.of("a", "b", "c", "d"), List.of(List.of("a", "b", "c")))
            .withFeatureLevel(Feature.SPLITS.level());
    ClusterState splitting =
        ((ClusterDecision.Accepted) AdminCommands.on(four, 0).rebalance()).next();
    var disks = Stream.of("a", "b", "c", "d").map(States::disk).toList();
    var facts = new AdminCommands.Facts(disks, Map.of(), Map.of(), List.of());
    ClusterState drained =
        ((ClusterDecision.Accepted) AdminCommands.on(splitting, 0).drain("d", facts)).next();

    assertThat(Split.missing(drained)).isZero();
    assertThat(List.of(four, splitting, drained))
        .map(ClusterStateMapper::splits)
        .containsExactly(0, 1, 1);
  }
}
