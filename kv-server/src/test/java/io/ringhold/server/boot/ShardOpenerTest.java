package io.ringhold.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.States;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.ReplicaState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ShardOpenerTest {
  @Test
  void aShardWithFewVotersWaitsForTheClocksOfTheOtherGroups() {
    List<String> all = List.of("a", "b", "c");
    assertThat(ShardOpener.needsAllOpen(States.of(3, all, List.of(all)))).isFalse();
    assertThat(ShardOpener.needsAllOpen(States.of(1, all, List.of(List.of("a"))))).isTrue();
  }

  @Test
  void neitherASlowNorADamagedShardHoldsUpTheOthers(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of())) {
      RaftNode raft = cluster.startEmpty("node-0");
      ShardGroup slow = cluster.founders("node-0");
      List<Runnable> delayed = new ArrayList<>();
      var _ = raft.local(slow).start(slow, delayed::add);
      // A replica with neither members nor tables cannot be opened.
      List<ShardGroup> others =
          IntStream.rangeClosed(1, 5)
              .mapToObj(shard ->
                  new ShardGroup(shard, UUID.randomUUID(), shard == 1 ? List.of() : slow.members()))
              .toList();

      try (var opener = new ShardOpener(raft, others)) {
        opener.await(new NodeHolder());
      }

      assertThat(raft.replicas()).extracting(Replica::shard).containsExactly(2, 3, 4, 5);
      assertThat(raft.locals().quarantined()).containsOnlyKeys(1);
      assertThat(raft.state(slow.shard())).isInstanceOf(ReplicaState.Opening.class);
      assertThat(raft.locals().isStarting()).isTrue();
      assertThat(raft.flusher().flush()).contains(slow.shard());
      delayed.forEach(Runnable::run);
      assertThat(raft.replica(slow.shard())).isNotNull();
      assertThat(raft.locals().isStarting()).isFalse();
    }
  }
}
