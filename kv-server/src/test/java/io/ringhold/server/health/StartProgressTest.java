package io.ringhold.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.membership.ClusterBootstrap;
import io.ringhold.server.node.NodeHolder;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheckResponse.Status;
import org.junit.jupiter.api.Test;

class StartProgressTest {
  private final NodeHolder nodes = new NodeHolder();
  private final StartProgress inTime = new StartProgress(nodes, Duration.ofDays(1));
  private final StartProgress afterItsTime = new StartProgress(nodes, Duration.ofNanos(1));

  @Test
  void aStepMayTakeItsTimeAndNoMore() {
    nodes.starting("the node opens shard 3");

    assertThat(inTime.call().getStatus()).isEqualTo(Status.UP);
    assertThat(afterItsTime.call().getStatus()).isEqualTo(Status.DOWN);
    assertThat(afterItsTime.call().getData().orElseThrow())
        .containsEntry("step", "the node opens shard 3");
  }

  @Test
  void otherNodesMayBeWaitedForWithoutEnd() {
    nodes.introduce(
        new ClusterBootstrap.Introduction("c", "node-0", "disk", "", false, Optional.empty(), ""));

    assertThat(afterItsTime.call().getStatus()).isEqualTo(Status.UP);
  }
}
