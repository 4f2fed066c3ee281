package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.States.disk;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The target of a move is replaced just before it gets its vote, and then returns. While it
/// deletes its replica, a deposed controller sends the order to make it a voter.
class ReplacedTargetTest {
  private static final int SHARD = 0;
  private static final String D = disk("d");

  @Test
  void theLateOrderIsRefused() {
    assertThat(votesWithoutData(FakeCluster.Protection.ALL)).isFalse();
  }

  @Test
  void aMoveThatEndsBeforeTheShardHasItsFenceIsCaught() {
    assertThat(votesWithoutData(new FakeCluster.Protection(true, true, true, false))).isTrue();
  }

  private static boolean votesWithoutData(FakeCluster.Protection protection) {
    ClusterState first =
        States.of(3, List.of("a", "b", "c", "d", "e"), List.of(List.of("a", "b", "c")));
    FakeCluster cluster = new FakeCluster(new Random(1), first, protection);
    assertThat(cluster.decide(commands -> commands.moveShard(SHARD, "a", "d"))).isTrue();
    while (firstMove(cluster).phase() != Move.Phase.SWAPPING) {
      cluster.move(cluster.document(), firstMove(cluster));
      cluster.tend(D, SHARD);
    }
    ClusterState old = cluster.document();
    Move move = firstMove(cluster);

    cluster.stop(D);
    var nobodyAnswers = new AdminCommands.Facts(List.of(), Map.of(), Map.of(), List.of());
    assertThat(cluster.decide(commands -> commands.replace("d", "e", nobodyAnswers))).isTrue();
    while (firstMove(cluster).id() == move.id()) {
      cluster.move(cluster.document(), firstMove(cluster));
      cluster.deliver();
    }

    // The disk looks at its replica twice: first for the proof that it has no vote, then to delete.
    cluster.start(D);
    cluster.tend(D, SHARD);
    for (int attempt = 0; attempt < 10 && !cluster.voters(SHARD).contains(D); attempt++) {
      cluster.move(old, move);
      cluster.deliver();
    }
    cluster.tend(D, SHARD);
    assertThat(cluster.copiesOf(D)).isEmpty();
    return cluster.voters(SHARD).contains(D);
  }

  private static Move firstMove(FakeCluster cluster) {
    return cluster.document().moves().open().getFirst();
  }
}
