package io.ringhold.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.NodeLoad;
import io.ringhold.server.membership.LeaderReport;
import io.ringhold.server.raft.group.GroupReport;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class GroupMessagesTest {
  @Test
  void aReportArrivesAsItWasSent() {
    var confirmed =
        new GroupReport.Confirmed(
            List.of("a@1", "b@2"), true, List.of("b@2"), OptionalLong.of(7), OptionalLong.of(8));
    var report =
        new LeaderReport.Answered(
            Map.of(
                ClusterState.META,
                confirmed,
                0,
                confirmed,
                1,
                new GroupReport.Unconfirmed("no majority")),
            new NodeLoad(
                9,
                10,
                11,
                Map.of(
                    0,
                    new NodeLoad.Shard(1, 2, 3, OptionalLong.of(-4)),
                    1,
                    new NodeLoad.Shard(5, 6, 0, OptionalLong.empty()))));
    assertThat(GroupMessages.report(GroupMessages.response(report))).isEqualTo(report);
  }
}
