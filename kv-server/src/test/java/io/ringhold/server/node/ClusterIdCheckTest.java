package io.ringhold.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.cluster.RecoveredCluster;
import io.ringhold.server.cluster.States;
import io.ringhold.server.failure.Failure;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterIdCheckTest {
  private final ClusterState founded = States.of(1, List.of("a"), List.of(List.of("a")));
  private final ClusterState second = recovered(founded, "second");
  private final ClusterState third = recovered(second, "third");

  @Test
  void aClusterKnowsEachOfItsEarlierIds() {
    ClusterIdCheck.require(third, "third");
    assertThat(ClusterStateCodec.encode(third))
        .contains("\nrecovered-from\tid\nrecovered-from\tsecond\n");
    for (String earlier : List.of(founded.clusterId(), "second")) {
      assertThat(refusal(third, earlier))
          .isEqualTo(Map.of("cluster_id", "third", "recovered_from", earlier));
    }
  }

  @Test
  void neitherAStrangerNorAnAncestorNorASiblingIsARecovery() {
    assertThat(refusal(third, "stranger")).containsOnlyKeys("cluster_id");
    assertThat(refusal(second, "third")).containsOnlyKeys("cluster_id");
    assertThat(refusal(third, recovered(founded, "sibling").clusterId()))
        .containsOnlyKeys("cluster_id");
  }

  private static Map<String, String> refusal(ClusterState own, String named) {
    Failure failure = catchThrowableOfType(Failure.class, () -> ClusterIdCheck.require(own, named));
    assertThat(failure.facts().reason()).isEqualTo("WRONG_CLUSTER");
    return failure.facts().metadata();
  }

  /// Returns the document as a node reads it after a later change and a restart.
  private static ClusterState recovered(ClusterState old, String id) {
    String disk = States.disk("a");
    ClusterState first =
        RecoveredCluster.first(old, id, Set.of(disk), old.sharding(), List.of(disk, disk), 0);
    return ClusterStateCodec.decode(ClusterStateCodec.encode(first.withFeatureLevel(2)));
  }
}
