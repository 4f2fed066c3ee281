package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderBalancerTest {
  @Test
  void oneNodeGetsItsShardsOneAfterTheOther() {
    Map<Integer, String> wishes = Map.of(1, "new", 4, "old", 7, "new", 10, "new", 11, "old");
    assertThat(List.of(1, 7, 10).stream().map(shard -> LeaderBalancer.checksBefore(shard, wishes)))
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(LeaderBalancer.checksBefore(4, wishes))
        .as("another node does not wait for it")
        .isEqualTo(LeaderBalancer.checksBefore(1, wishes));
  }

  @Test
  void aNodeThatAnswersOnlySometimesGetsNoLeadership(@TempDir Path root) throws IOException {
    List<String> others = TestCluster.othersThan("node-0");
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), others)) {
      cluster.awaitLeader();
      var asked = new AtomicInteger();
      cluster.heardTerm = term -> asked.incrementAndGet() % 5 == 0 ? -1 : term;
      cluster.start("node-0"); // the preferred leader

      int enough = LeaderBalancer.checksBefore(0, Map.of(0, "node-0")) + 3;
      await()
          .atMost(TestCluster.TIMEOUT.multipliedBy(2))
          .until(() -> asked.get() >= enough || cluster.replica("node-0").leads());

      assertThat(cluster.awaitLeader()).isIn(others);
    }
  }
}
