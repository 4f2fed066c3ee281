package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.SideBySide;
import io.ringhold.server.raft.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node replicates the log in time, but does not get to its clients, and misses the question for
/// its clock that comes each second.
@SideBySide
class SlowNodeTest {
  /// The preferred leader.
  private static final String SLOW = "node-0";

  @Test
  void itGetsNoLeadershipAndKeepsItsRaftConnection(@TempDir Path root) throws IOException {
    // It counts questions for the clock as checks of the balancer: both have the same period.
    try (var cluster =
        new TestCluster(root, TestCluster.Weakness.none(), TestCluster.othersThan(SLOW))) {
      String leader = cluster.awaitLeader();
      cluster.start(SLOW);
      cluster
          .raft(leader)
          .preferLeaders(Map.of(TestCluster.SHARD, List.of(cluster.replica(SLOW).view().peerId())));
      cluster.awaitFirstEntries();
      awaitQuestions(cluster, leader, 3, true);
      List<Socket> sockets =
          await()
              .atMost(TestCluster.TIMEOUT)
              .until(() -> cluster.firewall().sockets(leader, SLOW), open -> !open.isEmpty());

      awaitQuestions(
          cluster, leader, LeaderBalancer.checksBefore(0, Map.of(0, List.of(SLOW))) + 2, false);
      awaitQuestions(cluster, leader, 3, true);

      assertThat(cluster.awaitLeader()).isEqualTo(leader);
      assertThat(sockets).noneMatch(Socket::isClosed);
    }
  }

  private static void awaitQuestions(
      TestCluster cluster, String leader, int count, boolean areAnswered) {
    var asked = new AtomicInteger();
    if (areAnswered) {
      cluster.stuck.remove(SLOW);
    } else {
      cluster.stuck.add(SLOW);
    }
    cluster.answersTime =
        (from, to) -> {
          if (from.equals(leader) && to.equals(SLOW)) {
            asked.incrementAndGet();
            return areAnswered;
          }
          return true;
        };
    await().atMost(TestCluster.TIMEOUT).until(() -> asked.get() >= count);
  }
}
