package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.SideBySide;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.RaftMemberView;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class FetchUrgencyTest {
  @Test
  void aVoterIsNeededOnlyWhenAnotherIsAwayOrBehind(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      List<String> followers = TestCluster.othersThan(leader);
      Set<String> fetching = Set.of(followers.getFirst());
      RaftMemberView view = cluster.replica(leader).view();
      var urgency = new FetchUrgency(cluster.peersOf(leader));

      await().atMost(TestCluster.TIMEOUT).until(() -> !urgency.isUrgent(view, fetching, 0));
      assertThat(urgency.isUrgent(view, fetching, 1_000)).as("the other is behind").isTrue();

      cluster.firewall().isolate(followers.getLast());
      assertThat(urgency.isUrgent(view, fetching, 0)).as("the other is away").isTrue();
      assertThat(urgency.isUrgent(view, Set.of("node-9"), 1_000)).as("it has no vote").isFalse();
    }
  }
}
