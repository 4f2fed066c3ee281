package io.ringhold.server.raft.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.raft.SideBySide;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.PinStep;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.transaction.SnapshotPins;
import io.ringhold.storage.Direction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One of three clocks is wrong.
@SideBySide
class WrongClockTest {
  private static final Bytes CLIENT = Bytes.wrap(new byte[RequestIdentity.CLIENT_ID_BYTES]);
  private static final String PIN = "pin";
  private static final Duration TTL = Duration.ofHours(1);
  private static final Duration DEADLINE = TestCluster.TIMEOUT.dividedBy(2);
  private static final Duration DAY = Duration.ofDays(1);
  private static final List<String> TWO = TestCluster.othersThan("node-2");
  private static final int LEVEL = Feature.CLOCKS_IN_ENTRIES.level();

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
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of())) {
      cluster.clocksAreTold = false;
      for (String name : TestCluster.NAMES) {
        cluster.start(name);
      }
      assertThat(readAfterTheLeadersClockJumpedADay(cluster)).isEqualTo("null");
    }
  }

  @Test
  void aLeaderWhoseClockIsSecondsAheadEndsNoValueEarly() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      cluster.wrongClocks.put(leader, Duration.ofMillis(4_900));
      written(cluster, put("k", new Condition.None(), Duration.ZERO));
      assertThat(cluster.replica(cluster.awaitLeader()).store().applied().timestampMs())
          .isLessThanOrEqualTo(System.currentTimeMillis() + 1_000);
    }
  }

  /// Only two nodes come back, and one of their clocks still shows the time of the stop.
  @Test
  void twoClocksThatDifferRefuseWhatDependsOnThemUntilAThirdAnswers() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      use(cluster, TestCluster.NAMES, LEVEL);
      written(cluster, put("brief", new Condition.None(), TTL));
      written(cluster, put("lasting", new Condition.None(), Duration.ofDays(2)));
      cluster.awaitFirstEntries();
      for (String name : TestCluster.NAMES) {
        cluster.stop(name);
      }
      cluster.clockAhead = Duration.ofDays(1);
      cluster.wrongClocks.put("node-0", Duration.ofDays(-1));
      cluster.start("node-0");
      cluster.start("node-1");
      use(cluster, TWO, LEVEL);

      assertThat(read(cluster, "brief")).isEqualTo("CLOCKS_DIFFER");
      assertThat(read(cluster, "lasting")).isEqualTo("v");
      try (SnapshotPins pins = pinned(cluster)) {
        assertThat(pins.page(PIN, 0, scanOf("lasting")).rows()).hasSize(1);
        assertThatExceptionOfType(Failure.class)
            .isThrownBy(() -> pins.page(PIN, 0, scanOf("brief")))
            .matches(why -> why.isRefusal(Refusal.Reason.CLOCKS_DIFFER));
        assertThatExceptionOfType(Failure.class)
            .as("a third clock would not help this snapshot")
            .isThrownBy(() -> pins.page(PIN, 0, scanOf("brief")))
            .withMessageContaining("clocks differed")
            .matches(why -> why.is(Errors.SNAPSHOT_ENDED));

        var shared = new PinStep.Take(Arc.ALL, false, List.of("a", "b"));
        pins.step(PIN, 0, shared, Deadline.in(DEADLINE));
        assertThatExceptionOfType(Failure.class)
            .isThrownBy(() -> pins.page(PIN, 0, scanOf("brief")))
            .matches(why -> why.is(Errors.SNAPSHOT_ENDED));
        assertThat(pins.page(PIN, 0, scanOf("lasting")).rows()).as("for the other").hasSize(1);
      }
      assertThat(judged(cluster, put("new", new Condition.None(), TTL)))
          .asString()
          .contains("CLOCKS_DIFFER");
      var ofRightClient =
          new RequestIdentity(CLIENT, 1, 0, System.currentTimeMillis() + DAY.toMillis());
      written(
          cluster,
          new Command.Write(
              ofRightClient, put("plain", new Condition.IfAbsent(), Duration.ZERO).operations()));

      cluster.start("node-2");
      await().atMost(TestCluster.TIMEOUT).until(() -> read(cluster, "brief"), "null"::equals);
    }
  }

  private static SnapshotPins pinned(TestCluster cluster) {
    var pins =
        new SnapshotPins(
            "node", _ -> cluster.replica(cluster.awaitLeader()), Time.SYSTEM, Long.MAX_VALUE);
    await()
        .atMost(TestCluster.TIMEOUT)
        .ignoreException(Failure.class)
        .untilAsserted(() -> {
          pins.step(PIN, 0, new PinStep.Ready(), Deadline.in(DEADLINE));
          pins.step(PIN, 0, new PinStep.Take(Arc.ALL, false, List.of()), Deadline.in(DEADLINE));
        });
    return pins;
  }

  private static Query.Scan scanOf(String key) {
    var range = new KeyRange(Bytes.utf8(key), Bytes.utf8(key).next());
    return new Query.Scan(range, Direction.FORWARD, 10, 1_000, Arc.ALL);
  }

  @Test
  void aLeaseOutlastsAJumpOfTheShardsTimeAndANewLeader() throws Exception {
    assertThat(renewAfterAJump(LEVEL)).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void byTheShardsTimeItIsCaughtThatTheLeaseHasEnded() throws Exception {
    assertThat(renewAfterAJump(LEVEL - 1)).isInstanceOf(Outcome.ConditionFailed.class);
  }

  private Outcome renewAfterAJump(int level) throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none(), TWO)) {
      use(cluster, TWO, level);
      cluster.wrongClocks.put("node-0", DAY.negated());
      long token = written(cluster, acquire(TTL)).firstVersion();
      cluster.start("node-2");
      use(cluster, TestCluster.NAMES, level);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            written(cluster, Command.Write.NOTHING);
            long shardMs = cluster.replica(cluster.awaitLeader()).store().applied().timestampMs();
            return shardMs > System.currentTimeMillis() - TTL.toMillis();
          });
      cluster.awaitFirstEntries();
      cluster.stop(cluster.awaitLeader());
      return judged(cluster, new Command.Renew(Bytes.utf8("lease"), token));
    }
  }

  @Test
  void aLeaseEndsWhileTheShardsTimeStandsStill() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      use(cluster, TestCluster.NAMES, LEVEL);
      cluster.clockAhead = DAY;
      written(cluster, Command.Write.NOTHING);
      cluster.clockAhead = Duration.ZERO;
      written(cluster, acquire(Duration.ofMillis(200)));
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            Replica leader = cluster.replica(cluster.awaitLeader());
            leader.endDueLeases();
            return leader.machine().leases() == 0;
          });
    }
  }

  /// Else each restart of the leader would start the lease of a dead holder again.
  @Test
  void anIdleShardWritesDownHowLongItsLeasesHaveRun() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      use(cluster, TestCluster.NAMES, LEVEL);
      written(cluster, acquire(DAY));
      long acquiredAtMs = cluster.replica(cluster.awaitLeader()).store().applied().timestampMs();
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            Replica leader = cluster.replica(cluster.awaitLeader());
            leader.endDueLeases();
            return leader.store().applied().timestampMs()
                > acquiredAtMs + LeaderClock.UNWRITTEN_MS_MAX / 2;
          });
    }
  }

  private static void use(TestCluster cluster, List<String> names, int level) {
    names.forEach(name -> cluster.raft(name).use(level));
  }

  private static Command.Write acquire(Duration ttl) {
    return put("lease", new Condition.Acquire(ttl.toMillis()), Duration.ZERO);
  }

  private static Command.Write put(String key, Condition condition, Duration ttl) {
    return new Command.Write(
        null,
        List.of(new Operation.Put(Bytes.utf8(key), Bytes.utf8("v"), condition, ttl.toMillis())));
  }

  private static Outcome.Written written(TestCluster cluster, Command command) {
    Outcome outcome = judged(cluster, command);
    assertThat(outcome).isInstanceOf(Outcome.Written.class);
    return (Outcome.Written) outcome;
  }

  private static Outcome judged(TestCluster cluster, Command command) {
    return await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () -> cluster.replica(cluster.awaitLeader()).write(command, Deadline.in(DEADLINE)),
            outcome ->
                !(outcome instanceof Outcome.Indeterminate
                    || (outcome instanceof Outcome.Refused(var refusal) && isElection(refusal))));
  }

  /// The value, or the reason why it is not told.
  private static String read(TestCluster cluster, String key) {
    QueryResult answer =
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(
                () ->
                    cluster.get(cluster.awaitLeader(), key, new ReadLevel.Linearizable(), DEADLINE),
                given ->
                    !(given instanceof QueryResult.Refused(var refusal) && isElection(refusal)));
    return answer instanceof QueryResult.Refused(var refusal)
        ? refusal.reason().name()
        : String.valueOf(TestCluster.text(answer));
  }

  private static boolean isElection(Refusal refusal) {
    return refusal.reason() == Refusal.Reason.NO_LEADER
        || refusal.reason() == Refusal.Reason.NOT_LEADER;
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
    QueryResult answer =
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(
                () -> cluster.get(leader, "k", new ReadLevel.Linearizable(), DEADLINE),
                QueryResult.Value.class::isInstance);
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
