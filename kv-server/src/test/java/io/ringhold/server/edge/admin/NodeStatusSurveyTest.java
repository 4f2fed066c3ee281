package io.ringhold.server.edge.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.server.cluster.States;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeStatusSurveyTest {
  @Test
  void theReserveOfADiskIsNoRoomForReplicas() {
    var status = StatusResponse.newBuilder().setReady(true).setDiskReserveBytes(100);
    var survey =
        new NodeStatusSurvey(
            States.of(2, List.of("a", "b"), List.of(List.of("a", "b"))),
            Map.of(
                "disk-a",
                status.setDiskFreeBytes(130).build(),
                "disk-b",
                status.setDiskFreeBytes(70).build()));

    assertThat(survey.facts().bytesFree()).isEqualTo(Map.of("disk-a", 30L, "disk-b", 0L));
  }

  @Test
  void aStartingNodeIsAliveButNothingIsKnownOfItsDisk() {
    var full = StatusResponse.newBuilder().setDiskTotalBytes(100).build();
    var starting = StatusResponse.newBuilder().setNotReadyReason("it starts").build();
    var survey =
        new NodeStatusSurvey(
            States.of(2, List.of("a", "b"), List.of(List.of("a", "b"))),
            Map.of("disk-a", full, "disk-b", starting));

    assertThat(survey.facts().answering()).containsExactlyInAnyOrder("disk-a", "disk-b");
    assertThat(survey.facts().bytesFree()).isEqualTo(Map.of("disk-a", 0L));
    assertThat(survey.heldBy("disk-a")).isEmpty();
    assertThat(survey.heldBy("disk-b")).isNull();
  }
}
