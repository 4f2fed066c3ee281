package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.ringhold.server.raft.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RaftGroupsTest {
  @Test
  void aGroupThatAFailedRemovalHasUnregisteredIsClosed(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      RaftServer.Division group = cluster.replica(cluster.awaitLeader()).view().division();

      assertThatThrownBy(failedRemoval(group, List.of(group.getMemberId().getGroupId()))::get)
          .as("while it is still registered")
          .hasMessageContaining("the log is closed");
      failedRemoval(group, List.of()).get();

      assertThat(group.getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.CLOSED);
    }
  }

  private static CompletableFuture<Void> failedRemoval(
      RaftServer.Division group, List<RaftGroupId> registered) {
    RaftServer server =
        Reflection.newProxy(
            RaftServer.class,
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "groupManagement" -> throw new IllegalArgumentException("the log is closed");
                  case "getGroupIds" -> registered;
                  default -> method.invoke(group.getRaftServer(), arguments);
                });
    return new RaftGroups(server).beginRemoval(group.getMemberId().getGroupId());
  }
}
