package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.States.disk;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// A shard goes away from a node that is down, and is to come back when the node does: with the old
/// replica, and the old document.
class ReturningShardTest {
  private static final int SHARD = 0;
  private static final String C = disk("c");
  private static final String D = disk("d");

  @Test
  void aDiskThatGotItsVoteBackHasItsReplica() {
    assertThat(cHasItsReplicaOnceItVotes(FakeCluster.Protection.ALL)).isTrue();
  }

  @Test
  void aNodeBehindTheMoverThatCallsItsReplicaOpenIsCaught() {
    assertThat(cHasItsReplicaOnceItVotes(new FakeCluster.Protection(true, true, false, true)))
        .isFalse();
  }

  private static boolean cHasItsReplicaOnceItVotes(FakeCluster.Protection protection) {
    ClusterState first = States.of(3, List.of("a", "b", "c", "d"), List.of(List.of("a", "b", "c")));
    FakeCluster cluster = new FakeCluster(new Random(1), first, protection);
    cluster.hear(C, first);
    cluster.stop(C);
    verb(cluster, "c", "d");
    goOnUntil(cluster, D, () -> cluster.document().moves().open().isEmpty());
    ClusterState away = cluster.document();
    verb(cluster, "d", "c");
    cluster.start(C);
    goOn(cluster, D);
    goOn(cluster, D);
    // From a node that is behind, too; now C sees that the shard has gone, and has proof of it.
    cluster.hear(C, away);
    cluster.tend(C, SHARD);
    goOnUntil(
        cluster,
        D,
        () ->
            cluster.voters(SHARD).contains(C)
                || cluster.document().moves().open().getFirst().phase() == Move.Phase.COPYING);
    cluster.tend(C, SHARD);
    cluster.hear(C, cluster.document());
    goOnUntil(cluster, C, () -> cluster.voters(SHARD).contains(C));
    return cluster.copiesOf(C).contains(SHARD);
  }

  private static void verb(FakeCluster cluster, String from, String to) {
    assertThat(cluster.decide(commands -> commands.moveShard(SHARD, from, to))).isTrue();
  }

  private static void goOnUntil(FakeCluster cluster, String store, BooleanSupplier end) {
    while (!end.getAsBoolean()) {
      goOn(cluster, store);
    }
  }

  /// The mover takes a step, an order may arrive, and a node looks after the shard.
  private static void goOn(FakeCluster cluster, String store) {
    ClusterState now = cluster.document();
    NextMoveStep.dueMoves(now, cluster.silent()).forEach(move -> cluster.move(now, move));
    cluster.deliver();
    cluster.tend(store, SHARD);
  }
}
