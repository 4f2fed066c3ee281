package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.States.disk;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PreferredLeadersTest {
  private static final ClusterState FOUR =
      States.of(
          3, List.of("a", "b", "c", "d"), List.of(List.of("a", "b", "c"), List.of("d", "b", "c")));
  private static final ClusterState MOVING_TO_D =
      ((ClusterDecision.Accepted) AdminCommands.on(FOUR, 0).moveShard(0, "c", "d")).next();

  private static ClusterState inMaintenance(ClusterState state, String node) {
    return state.with(state.node(node).orElseThrow().in(Member.State.MAINTENANCE));
  }

  @Test
  void theFirstNodeInServiceIsPreferred() {
    assertThat(PreferredLeaders.of(FOUR, 1)).containsExactly(disk("d"));
    assertThat(PreferredLeaders.of(inMaintenance(FOUR, "d"), 1))
        .containsExactly(disk("b"), disk("c"));
  }

  @Test
  void theMetaGroupHasPreferredLeadersOnlyWhileOneOfItsVotersIsInMaintenance() {
    assertThat(PreferredLeaders.ofAll(FOUR)).containsEntry(ClusterState.META, List.of());
    assertThat(PreferredLeaders.ofAll(inMaintenance(FOUR, "d")))
        .containsEntry(ClusterState.META, List.of());
    assertThat(PreferredLeaders.ofAll(inMaintenance(FOUR, "b")))
        .containsEntry(ClusterState.META, List.of(disk("a"), disk("c")));
  }

  @Test
  void theShardsOfANodeThatGetsReplicasAreNotPiledOnAnother() {
    assertThat(PreferredLeaders.of(MOVING_TO_D, 1)).isEmpty();
    assertThat(PreferredLeaders.of(MOVING_TO_D, 0)).containsExactly(disk("a"));
  }

  @Test
  void aNodeInMaintenanceGetsRidOfItsShardsWhileOthersAreBusy() {
    assertThat(PreferredLeaders.of(inMaintenance(MOVING_TO_D, "b"), 1))
        .containsExactly(disk("d"), disk("c"));
  }
}
