package io.ringhold.server.edge.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.admin.v1.HealthResponse;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.ring.ShardWeight;
import io.ringhold.server.cluster.RaftHealth;
import io.ringhold.server.cluster.RequestRates;
import io.ringhold.server.cluster.RequestRates.Minute;
import io.ringhold.server.cluster.ShardLoads;
import io.ringhold.server.cluster.States;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LoadReportsTest {
  private static final RequestRates LEADER =
      new RequestRates(List.of(new Minute(100, 4_000), new Minute(0, 0)), OptionalLong.of(-7));

  @Test
  void aShardKeepsItsLoadWhenItsLeaderChanges() {
    var former =
        new RequestRates(List.of(new Minute(50, 0), new Minute(0, 3_000)), OptionalLong.empty());
    ShardLoads loads = loads(former);
    var both =
        new RequestRates(List.of(new Minute(150, 4_000), new Minute(0, 3_000)), LEADER.border());
    assertThat(loads.shards().getFirst().demand()).isEqualTo(both);
    assertThat(loads.shards().getFirst().weight()).isEqualTo(new ShardWeight(8, 3_000, 1_500));
    assertThat(loads.room()).containsEntry("disk-a", 30L);
  }

  @Test
  void aReplicaOfAnOlderBuildMakesTheLoadUnknown() {
    ShardLoads loads = loads(new RequestRates(List.of(), OptionalLong.empty()));
    assertThat(loads.shards().getFirst().demand().minutes()).isEmpty();
  }

  @Test
  void theHealthNamesAHotShard() {
    var health = HealthResponse.newBuilder();
    health.addShardsBuilder().setShard(-1);
    health.addShardsBuilder().setShard(0);
    LoadReports.add(loads(new RequestRates(List.of(), OptionalLong.empty())), health);
    assertThat(health.getShards(1).hasLoad()).isFalse();
    LoadReports.add(loads(LEADER), health);
    assertThat(health.getShards(0).hasLoad()).isFalse();
    assertThat(health.getShards(1).getLoad().getHot()).isTrue();
    assertThat(health.getShards(1).getLoad().getRequestsPerSecond()).isEqualTo(8_200);
    assertThat(health.getShards(1).getLoad().getWhy())
        .startsWith("it is hot, with 8,200 requests a second, but is not split because every node");
  }

  private static ShardLoads loads(RequestRates follower) {
    var state = States.of(2, List.of("a", "b"), List.of(List.of("a", "b")));
    var answers = Map.of("disk-a", status(LEADER, 9), "disk-b", status(follower, 8));
    return LoadReports.of(new NodeStatusSurvey(state, answers), RaftHealth.Level.WHOLE);
  }

  private static StatusResponse status(RequestRates demand, long bytes) {
    var status =
        StatusResponse.newBuilder().setReady(true).setDiskTotalBytes(100).setDiskFreeBytes(50);
    LoadReports.add(demand, status.addReplicasBuilder().setOwnBytes(bytes));
    return status.build();
  }
}
