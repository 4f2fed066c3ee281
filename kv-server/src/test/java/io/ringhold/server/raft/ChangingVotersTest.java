package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.leadership.LeadershipTransfer;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The leader is lost in the middle of a change of the voters.
@SideBySide
class ChangingVotersTest {
  private static final String NEW = JoinTest.NEW;

  /// Its id, address and role, followed by another peer.
  private static final Pattern NEW_IN_A_CHANGE =
      Pattern.compile("(?s)" + NEW + "\\x12.[0-9.:]+\\x02[\\x0a\\x12]");

  /// A configuration whose length fits one byte: three peers, and no old ones beside them.
  private static final Pattern END_OF_A_REMOVAL = Pattern.compile("(?s)\\x22.\\x0a.\\x0a.node-");

  @TempDir Path root;

  private record Voters(String leader, String staying, String leaving) {}

  @Test
  void aReplicaThatLeavesStillVotesAfterARestart() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = four(cluster);
      cluster.firewall().isolate(NEW);
      cluster.firewall().censor(voters.staying(), END_OF_A_REMOVAL);
      cluster.firewall().censor(voters.leaving(), END_OF_A_REMOVAL);
      beginRemoval(cluster, voters, voters.leaving());

      cluster.stop(voters.leader());
      cluster.stop(voters.leaving());
      assertThat(isChanging(cluster, voters.staying())).isTrue();
      cluster.start(voters.leaving());

      assertTheOthersGoOn(cluster, voters);
    }
  }

  @Test
  void aReplicaThatLeavesNeverHasTheChangeAlone() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = four(cluster);
      cluster.firewall().isolate(NEW);
      cluster.firewall().isolate(voters.staying());
      beginRemoval(cluster, voters, voters.leader());
      await().atMost(TestCluster.TIMEOUT).until(() -> !cluster.replica(voters.leader()).leads());

      cluster.stop(voters.leader());

      assertTheOthersGoOn(cluster, voters);
    }
  }

  /// Otherwise it would deny its vote to the leader after a crash, and could not stand itself.
  @Test
  void theLastFollowerGetsItsRemovalOnlyAfterTheLeadersDisk() throws Exception {
    var withoutWatchdog = new TestCluster.Weakness(UnaryOperator.identity(), false, false);
    try (TestCluster cluster = new TestCluster(root, withoutWatchdog)) {
      String leader = cluster.awaitLeader();
      String leaving = TestCluster.othersThan(leader).getFirst();
      cluster.vote(leader, List.of(leader, leaving));

      try (var writer = new HeldLogWriter(cluster.replica(leader).view().division().getRaftLog())) {
        CatchUpTest.fill(cluster, leader, "before", 1);
        writer.awaitHeld();
        beginChange(cluster, leader, List.of(leader), leader);
        assertThat(cluster.raft(leader).neighbours())
            .as("the peers that are reconnected after an outage")
            .containsExactly(cluster.replica(leaving).view().peerId());
        await()
            .during(TestCluster.TIMING.electionMin().dividedBy(2))
            .atMost(TestCluster.TIMEOUT)
            .until(() -> !isChanging(cluster, leaving));
      }

      await().atMost(TestCluster.TIMEOUT).until(() -> !isChanging(cluster, leader));
      cluster.stop(leaving);
      awaitWrite(cluster, List.of(leader));
    }
  }

  @Test
  void aVoterThatHasMissedAMoveElectsTheNewReplica() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = threeAndACopy(cluster);
      cluster.stop(voters.staying());
      cluster.vote(
          voters.leader(), List.of(voters.leader(), voters.staying(), voters.leaving(), NEW));
      cluster.vote(voters.leader(), List.of(voters.leader(), voters.staying(), NEW));
      cluster.stop(voters.leader());
      cluster.stop(voters.leaving());

      cluster.start(voters.staying());

      awaitWrite(cluster, List.of(voters.staying(), NEW));
    }
  }

  @Test
  void aSecondVoterThatMissedItsAdditionElectsTheFirst() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = threeAndACopy(cluster);
      String leader = voters.leader();
      cluster.vote(leader, List.of(leader, voters.staying()));
      cluster.vote(leader, List.of(leader));
      cluster.firewall().censor(NEW, NEW_IN_A_CHANGE);
      beginChange(cluster, leader, List.of(leader, NEW), leader);
      cluster.stop(NEW);
      // The first voter elects itself once more, which ends the change, and then steps down.
      await().atMost(TestCluster.TIMEOUT).until(() -> !isChanging(cluster, leader));
      awaitStepDown(cluster, leader);

      cluster.firewall().heal();
      cluster.startEmpty(NEW).addShard(cluster.group());

      awaitWrite(cluster, List.of(leader, NEW));
    }
  }

  @Test
  void aFourthVoterThatMissedItsAdditionCompletesAMajority() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = threeAndACopy(cluster);
      List<String> all = List.of(voters.leader(), voters.staying(), voters.leaving(), NEW);
      cluster.stop(voters.leaving());
      cluster.firewall().censor(NEW, NEW_IN_A_CHANGE);
      beginChange(cluster, voters.leader(), all, voters.staying());
      cluster.stop(voters.leader());

      cluster.firewall().heal();
      cluster.start(voters.leader());

      awaitWrite(cluster, all);
    }
  }

  @Test
  void aLeaderThatWasElectedDuringARemovalAddsTheSameDiskAgain() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = threeAndACopy(cluster);
      List<String> two = List.of(voters.leader(), voters.staying());
      cluster.stop(voters.leaving());
      cluster.firewall().isolate(voters.staying());
      beginChange(cluster, voters.leader(), two, voters.leader());
      cluster.stop(voters.leader());
      cluster.firewall().heal();
      cluster.start(voters.leader());
      awaitWrite(cluster, two);
      cluster.start(voters.leaving());

      cluster.vote(cluster.awaitLeader(two), TestCluster.NAMES);

      JoinTest.assertEqual(cluster, TestCluster.NAMES);
    }
  }

  /// The leader has no other follower, and still knows those of its earlier term.
  @Test
  void aSoleVoterLearnsTheHigherTermOfAReplicaThatJoins() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 1);
      String returning = TestCluster.othersThan(leader).getFirst();
      List<String> two = List.of(leader, returning);
      cluster.vote(leader, two);
      cluster.vote(leader, List.of(leader));
      new LeadershipTransfer(cluster.server(leader), cluster.peersOf(leader), TestCluster.TIMING)
          .transfer(cluster.replica(leader), null);
      cluster.raft(returning).local(cluster.group()).drop();
      Path log = cluster.home(returning).resolve("raft-parked/" + cluster.group().id());
      Files.writeString(log.resolve("current/raft-meta"), "term=1000\nvotedFor=\n");
      cluster.raft(returning).copyShard(cluster.group(), cluster::awaitLeader);

      // The first try ends with an election.
      await()
          .atMost(TestCluster.TIMEOUT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(() -> cluster.vote(cluster.awaitLeader(two), two));

      JoinTest.assertEqual(cluster, two);
    }
  }

  /// Only the leader and the new replica have the exchange. Elected anew, the leader forgets the
  /// old voters, and commits what those two overwrite.
  @Test
  void anExchangeInOneChangeIsCaughtLosingAWrite() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = threeAndACopy(cluster);
      cluster.firewall().isolate(voters.leaving());
      cluster.firewall().censor(voters.staying(), NEW_IN_A_CHANGE);
      beginRemoval(cluster, voters, NEW);
      cluster.stop(voters.leader());
      cluster.start(voters.leader());
      awaitWrite(cluster, List.of(voters.leader(), NEW));

      cluster.stop(voters.leader());
      cluster.stop(NEW);
      cluster.firewall().heal();
      List<String> old = List.of(voters.staying(), voters.leaving());
      QueryResult answer =
          await()
              .atMost(TestCluster.TIMEOUT)
              .until(
                  () ->
                      cluster.get(
                          cluster.awaitLeader(old),
                          "after",
                          new ReadLevel.Linearizable(),
                          TestCluster.TIMEOUT),
                  QueryResult.Value.class::isInstance);
      assertThat(TestCluster.text(answer)).isNull();
    }
  }

  @Test
  void ofAnOrderToExchangeVotersOnlyTheFirstStepIsTaken() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = threeAndACopy(cluster);
      RaftMemberView seat = cluster.replica(voters.leader()).view();
      var goal =
          Stream.of(voters.leader(), voters.staying(), NEW)
              .map(node -> cluster.member("", node))
              .toList();
      RaftNode leader = cluster.raft(voters.leader());
      Deadline deadline = Deadline.in(TestCluster.TIMEOUT);

      assertThat(leader.admin().changeVoters(TestCluster.SHARD, 1, seat.voters(), goal, deadline))
          .isEqualTo("one voter changes at a time");
      assertThat(seat.voters()).hasSize(4);
      assertThat(leader.admin().changeVoters(TestCluster.SHARD, 1, seat.voters(), goal, deadline))
          .isNull();
      assertThat(seat.voters()).hasSize(3);
    }
  }

  @Test
  void anOrderThatChangesNoVoterRaisesTheReportedFence() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = threeAndACopy(cluster);
      List<String> before = cluster.replica(voters.leader()).view().voters();
      var same =
          Stream.of(voters.leader(), voters.staying(), voters.leaving())
              .map(node -> cluster.member("", node))
              .toList();
      var withNew = Stream.concat(same.stream(), Stream.of(cluster.member("", NEW))).toList();
      ShardAdmin leader = cluster.raft(voters.leader()).admin();
      Deadline deadline = Deadline.in(TestCluster.TIMEOUT);

      assertThat(leader.changeVoters(TestCluster.SHARD, 7, before, same, deadline)).isNull();

      var report = (GroupReport.Confirmed) leader.group(TestCluster.SHARD, deadline);
      assertThat(report.fence()).hasValue(7);
      assertThat(report.voters()).hasSameElementsAs(before);
      assertThat(leader.changeVoters(TestCluster.SHARD, 6, before, withNew, deadline))
          .contains("fenced by epoch 7");
    }
  }

  @Test
  void noFenceIsReportedWhileAReplicaCatchesUpToVote() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Voters voters = threeAndACopy(cluster);
      var withNew =
          Stream.of(voters.leader(), voters.staying(), voters.leaving(), NEW)
              .map(node -> cluster.member("", node))
              .toList();
      cluster.stop(NEW);
      Replica replica = cluster.replica(voters.leader());
      ShardAdmin leader = cluster.raft(voters.leader()).admin();
      Callable<Boolean> reportsNoFence =
          () ->
              leader.group(TestCluster.SHARD, Deadline.in(TestCluster.TIMEOUT))
                      instanceof GroupReport.Confirmed report
                  && report.fence().orElseThrow() == 0;

      // The call gives up early, but Ratis goes on waiting for the new replica.
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            var _ =
                leader.changeVoters(
                    TestCluster.SHARD,
                    7,
                    replica.view().voters(),
                    withNew,
                    Deadline.in(Duration.ofMillis(200)));
            return replica.machine().fence() == 7 && reportsNoFence.call();
          });

      await().atMost(TestCluster.TIMEOUT).until(() -> !reportsNoFence.call());
    }
  }

  private static Voters threeAndACopy(TestCluster cluster) throws Exception {
    String leader = cluster.awaitLeader();
    CatchUpTest.fill(cluster, leader, "before", 1);
    cluster.awaitFirstEntries();
    cluster.startEmpty(NEW).copyShard(cluster.group(), () -> leader);
    List<String> others = TestCluster.othersThan(leader);
    return new Voters(leader, others.getFirst(), others.getLast());
  }

  /// Without the leader, each of the other three is needed for an election.
  private static Voters four(TestCluster cluster) throws Exception {
    Voters voters = threeAndACopy(cluster);
    List<String> all = List.of(voters.leader(), voters.staying(), voters.leaving(), NEW);
    cluster.vote(voters.leader(), all);
    all.forEach(node -> CatchUpTest.awaitCaughtUp(cluster, node));
    return voters;
  }

  private static void awaitStepDown(TestCluster cluster, String leader) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> !cluster.replica(leader).view().division().getInfo().isLeader());
  }

  private static void beginRemoval(TestCluster cluster, Voters voters, String node) {
    beginChange(cluster, voters.leader(), List.of(voters.leader(), voters.staying(), NEW), node);
  }

  /// Returns when a node has the change in its log.
  private static void beginChange(
      TestCluster cluster, String leader, List<String> after, String node) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            cluster.vote(leader, after);
          } catch (IOException _) {
            // The leader dies before the change is committed.
          }
        });
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(TestCluster.TIMEOUT)
        .ignoreExceptions() // one that leaves is opened anew whenever it misses its leader
        .until(() -> isChanging(cluster, node));
  }

  private static boolean isChanging(TestCluster cluster, String node) throws IOException {
    return RaftVoters.isJoint(cluster.replica(node).view().division().getRaftConf());
  }

  private static void assertTheOthersGoOn(TestCluster cluster, Voters voters) {
    cluster.firewall().heal();
    awaitWrite(cluster, List.of(voters.staying(), voters.leaving(), NEW));
  }

  private static void awaitWrite(TestCluster cluster, List<String> among) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(() ->
            assertThat(
                    cluster.put(cluster.awaitLeader(among), "after", "value", TestCluster.TIMEOUT))
                .isInstanceOf(Outcome.Written.class));
  }
}
