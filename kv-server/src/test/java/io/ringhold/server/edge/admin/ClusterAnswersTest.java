package io.ringhold.server.edge.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Decision;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Split;
import io.ringhold.server.cluster.States;
import io.ringhold.server.cluster.Verbs;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterAnswersTest {
  @Test
  void aSplitCountsUntilItEndsAlthoughItsShardIsNeededNoMore() {
    ClusterState four =
        States.of(3, List.of("a", "b", "c", "d"), List.of(List.of("a", "b", "c")))
            .withFeatureLevel(Feature.SPLITS.level());
    ClusterState splitting = ((Decision.Accepted) Verbs.on(four, 0).rebalance()).next();
    var disks = Stream.of("a", "b", "c", "d").map(States::disk).toList();
    var facts = new Verbs.Facts(disks, Map.of(), Map.of(), List.of());
    ClusterState drained = ((Decision.Accepted) Verbs.on(splitting, 0).drain("d", facts)).next();

    assertThat(Split.missing(drained)).isZero();
    assertThat(List.of(four, splitting, drained))
        .map(ClusterAnswers::splits)
        .containsExactly(0, 1, 1);
  }
}
