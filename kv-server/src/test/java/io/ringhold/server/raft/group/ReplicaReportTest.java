package io.ringhold.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.DivisionInfo;
import org.junit.jupiter.api.Test;

class ReplicaReportTest {
  @Test
  void aLeaderThatStepsDownWhileItIsAskedHasNoFollowers() {
    var role = RoleInfoProto.newBuilder();
    role.getLeaderInfoBuilder().addFollowerInfoBuilder().setLastRpcElapsedTimeMs(1);
    Map<String, Object> answers = Map.of("isLeader", true, "getRoleInfoProto", role.build());
    DivisionInfo info =
        Reflection.newProxy(DivisionInfo.class, (_, method, _) -> answers.get(method.getName()));

    assertThat(ReplicaReport.PeerProgress.of(info)).isEmpty();
  }
}
