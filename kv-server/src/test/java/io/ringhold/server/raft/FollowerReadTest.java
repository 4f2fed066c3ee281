package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Linearizable reads that a follower answers.
@SideBySide
class FollowerReadTest {
  private static final ReadLevel LINEARIZABLE = new ReadLevel.Linearizable();
  private static final Duration TIMEOUT = TestCluster.TIMEOUT;

  @TempDir private Path root;

  @Test
  void everyReplicaSeesEveryWriteThatWasAnswered() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = awaitFollowers(cluster);
      for (int i = 0; i < 200; i++) {
        put(cluster, leader, "value " + i);
        for (String follower : TestCluster.othersThan(leader)) {
          // It may refuse, while it is behind.
          QueryResult answer =
              await()
                  .pollDelay(Duration.ZERO)
                  .atMost(TIMEOUT)
                  .until(
                      () -> cluster.get(follower, "key", LINEARIZABLE, TIMEOUT),
                      QueryResult.Value.class::isInstance);
          assertThat(TestCluster.text(answer)).isEqualTo("value " + i);
        }
      }
    }
  }

  @Test
  void aFollowerThatIsCutOffServesNothing() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      for (int round = 0; round < 3; round++) {
        assertThat(readFromCutFollower(cluster)).isInstanceOf(QueryResult.Refused.class);
      }
    }
  }

  @Test
  void aFollowerThatDoesNotAskIsCaughtServingAStaleRead() throws Exception {
    var weakness = new TestCluster.Weakness(UnaryOperator.identity(), true, true);
    try (TestCluster cluster = new TestCluster(root, weakness)) {
      // On a busy machine the follower may have noticed the cut before it is asked.
      await()
          .atMost(TIMEOUT)
          .until(() -> "old".equals(TestCluster.text(readFromCutFollower(cluster))));
    }
  }

  private static QueryResult readFromCutFollower(TestCluster cluster) throws Exception {
    String leader = awaitFollowers(cluster);
    String follower = TestCluster.othersThan(leader).getFirst();
    put(cluster, leader, "old");
    await()
        .atMost(TIMEOUT)
        .until(() ->
            "old"
                .equals(
                    TestCluster.text(
                        cluster.get(follower, "key", new ReadLevel.Stale(), TIMEOUT))));
    cluster.firewall().isolate(follower);
    try {
      put(cluster, leader, "new");
      return cluster.get(follower, "key", LINEARIZABLE, Duration.ofMillis(400));
    } finally {
      cluster.firewall().heal();
    }
  }

  /// The node forwards a read that is refused so. One that waits for its deadline is lost.
  @Test
  void aFollowerThatIsBehindLeavesBoundedReadsToTheLeader() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = awaitFollowers(cluster);
      String follower = TestCluster.othersThan(leader).getFirst();
      put(cluster, leader, "old");
      cluster.firewall().freeze(leader, follower);
      put(cluster, leader, "new");
      var bounded = new ReadLevel.Bounded(Duration.ofHours(1));
      for (int read = 0; read < 2; read++) {
        assertThat(cluster.get(follower, "key", bounded, Duration.ofSeconds(1)))
            .satisfiesAnyOf(
                answer -> assertThat(TestCluster.text(answer)).isEqualTo("new"),
                answer ->
                    assertThat(((QueryResult.Refused) answer).refusal().reason())
                        .isIn(Refusal.Reason.NOT_LEADER, Refusal.Reason.NO_LEADER));
      }
    }
  }

  /// Only the leader knows whether it has expired.
  @Test
  void aValueThatExpiresIsLeftToTheLeader() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = awaitFollowers(cluster);
      var brief =
          new Operation.Put(Bytes.utf8("key"), Bytes.utf8("v"), new Condition.None(), 600_000);
      assertThat(
              cluster
                  .replica(leader)
                  .write(new Command.Write(null, List.of(brief)), Deadline.in(TIMEOUT)))
          .isInstanceOf(Outcome.Written.class);
      for (String follower : TestCluster.othersThan(leader)) {
        assertThat(cluster.get(follower, "key", LINEARIZABLE, TIMEOUT))
            .isInstanceOfSatisfying(
                QueryResult.Refused.class,
                refused -> {
                  assertThat(refused.refusal().reason()).isEqualTo(Refusal.Reason.NOT_LEADER);
                  assertThat(refused.refusal().leader()).isEqualTo(leader);
                });
      }
    }
  }

  private static void put(TestCluster cluster, String leader, String value) throws Exception {
    assertThat(cluster.put(leader, "key", value, TIMEOUT)).isInstanceOf(Outcome.Written.class);
  }

  /// The leader, once the others know it.
  private static String awaitFollowers(TestCluster cluster) {
    return await()
        .atMost(TIMEOUT)
        .until(
            cluster::awaitLeader,
            leader ->
                TestCluster.othersThan(leader).stream()
                    .allMatch(name -> leader.equals(cluster.replica(name).leader())));
  }
}
