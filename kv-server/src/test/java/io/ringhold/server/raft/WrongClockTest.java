package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.storage.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One of three clocks is wrong, and it is that of the leader.
@SideBySide
class WrongClockTest {
  private static final Bytes CLIENT = Bytes.wrap(new byte[RequestIdentity.CLIENT_ID_BYTES]);
  private static final Duration TTL = Duration.ofHours(1);
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  @TempDir private Path root;
  private long requests;

  @Test
  void aLeaderWhoseClockFallsMinutesBehindTakesWrites() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      cluster.awaitFirstEntries();
      cluster.wrongClocks.put(leader, Duration.ofMinutes(-5));
      assertThat(write(cluster, leader)).isInstanceOf(Outcome.Written.class);
    }
  }

  /// The clock of the one that died still counts: without it two would differ, and nobody could say
  /// which is wrong.
  @Test
  void whoeverIsElectedTakesWritesWhenTheLeaderDiedAndOneOfTheOthersIsMinutesBehind()
      throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String first = cluster.awaitLeader();
      cluster.awaitFirstEntries();
      List<String> others = TestCluster.othersThan(first);
      for (String wrong : others) {
        cluster.wrongClocks.clear();
        cluster.wrongClocks.put(wrong, Duration.ofMinutes(-5));
        // It can only tell once it has heard of both other clocks.
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(() -> cluster.raft(wrong).clockAhead().toMinutes() < -3);
      }
      cluster.stop(first);
      String next = cluster.awaitLeader(others);
      assertThat(write(cluster, next)).isInstanceOf(Outcome.Written.class);
      cluster.raft(next).handOverLeaderships();
      String last =
          cluster.awaitLeader(others.stream().filter(name -> !name.equals(next)).toList());
      assertThat(write(cluster, last)).isInstanceOf(Outcome.Written.class);
    }
  }

  @Test
  void aLeaderWhoseClockJumpsADayAheadLetsNoValueExpire() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      assertThat(readAfterTheLeadersClockJumpedADay(cluster)).isEqualTo("v");
    }
  }

  @Test
  void withoutTheOtherClocksItIsCaughtThatTheValueIsGone() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      cluster.clocksAreTold = false;
      assertThat(readAfterTheLeadersClockJumpedADay(cluster)).isEqualTo("null");
    }
  }

  private String readAfterTheLeadersClockJumpedADay(TestCluster cluster) throws Exception {
    String leader = cluster.awaitLeader();
    cluster.awaitFirstEntries();
    Operation brief =
        new Operation.Put(Bytes.utf8("k"), Bytes.utf8("v"), new Condition.None(), TTL.toMillis());
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() ->
            cluster
                    .replica(leader)
                    .write(new Command.Write(null, List.of(brief)), Deadline.in(DEADLINE))
                instanceof Outcome.Written);
    cluster.wrongClocks.put(leader, Duration.ofDays(1));
    assertThat(write(cluster, leader)).isInstanceOf(Outcome.Written.class);
    Answer answer =
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(
                () -> cluster.get(leader, "k", new ReadLevel.Linearizable(), DEADLINE),
                Answer.Value.class::isInstance);
    return String.valueOf(TestCluster.text(answer));
  }

  /// As a client with a right clock does.
  private Outcome write(TestCluster cluster, String leader) throws InterruptedException {
    return cluster.write(
        leader,
        new RequestIdentity(CLIENT, ++requests, 0, System.currentTimeMillis()),
        new Condition.None(),
        "other",
        "v",
        DEADLINE);
  }
}
