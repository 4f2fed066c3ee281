package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.raft.SideBySide;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.DiskRoom;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class LeaderBalancerTest {
  @Test
  void theNextPreferredNodeTakesOverWhenTheFirstIsDown(@TempDir Path root) throws IOException {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      cluster.awaitFirstEntries();
      String leader = cluster.awaitLeader();
      List<String> others = TestCluster.othersThan(leader);
      List<String> peerIds =
          others.stream().map(name -> cluster.replica(name).view().peerId()).toList();
      cluster.stop(others.getFirst());

      cluster.raft(leader).preferLeaders(Map.of(TestCluster.SHARD, peerIds));

      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> others.getLast().equals(cluster.replica(leader).leader()));
    }
  }

  @Test
  void aPreferredLeaderWithAFullDiskGetsNoShardUntilItHasRoom(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      String preferred = TestCluster.othersThan(leader).getFirst();
      cluster.diskRoom = new DiskRoom(Set.of(DiskUse.GROWS), false);
      // The clock is polled as often as the preferred leader is checked.
      var polls = new AtomicInteger();
      cluster.answersTime =
          (from, to) -> {
            polls.addAndGet(from.equals(leader) && to.equals(preferred) ? 1 : 0);
            return true;
          };
      String peerId = cluster.replica(preferred).view().peerId();
      for (String node : TestCluster.NAMES) {
        cluster.raft(node).preferLeaders(Map.of(TestCluster.SHARD, List.of(peerId)));
      }

      int enough = 2 * LeaderBalancer.checksBefore(0, Map.of());
      await().atMost(TestCluster.TIMEOUT).until(() -> polls.get() > enough);
      assertThat(cluster.awaitLeader()).isNotEqualTo(preferred);

      cluster.diskRoom = DiskRoom.ROOM;
      await().atMost(TestCluster.TIMEOUT).until(() -> cluster.replica(preferred).leads());
    }
  }

  @Test
  void oneNodeGetsItsShardsOneAfterTheOther() {
    List<String> young = List.of("new");
    List<String> old = List.of("old");
    Map<Integer, List<String>> wishes = Map.of(1, young, 4, old, 7, young, 10, young, 11, old);
    assertThat(List.of(1, 7, 10).stream().map(shard -> LeaderBalancer.checksBefore(shard, wishes)))
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(LeaderBalancer.checksBefore(4, wishes))
        .as("another node does not wait for it")
        .isEqualTo(LeaderBalancer.checksBefore(1, wishes));
  }
}
