package io.ringhold.server.raft.leadership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.CatchUpTest;
import io.ringhold.server.raft.PlainEdge;
import io.ringhold.server.raft.SideBySide;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.ratis.Transport;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Timing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node leads only when it can serve, unless nobody else can.
@SideBySide
class ElectionPolicyTest {
  @TempDir Path root;

  @Test
  void aLeaderThatDoesNotGetToItsClientsHandsOverToOneThatDoes() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = settled(cluster);
      List<String> others = TestCluster.othersThan(leader);
      cluster.stuck.addAll(List.of(others.getFirst(), leader));
      String next = cluster.awaitLeader(others);
      assertThat(next).isEqualTo(others.getLast());
      assertThat(cluster.put(next, "key", "value", TestCluster.TIMEOUT))
          .isInstanceOf(Outcome.Written.class);
    }
  }

  /// Ratis refuses the handover of such a leader.
  @Test
  void aLeaderThatHasYetToApplyItsLogHandsOver() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = settled(cluster);
      String cold = TestCluster.othersThan(leader).getFirst();
      long term = cluster.replica(leader).term();
      synchronized (cluster.replica(cold).machine()) {
        for (int i = 0; i <= RaftMemberView.NEAR; i++) {
          assertThat(cluster.put(leader, "key", "value", TestCluster.TIMEOUT))
              .isInstanceOf(Outcome.Written.class);
        }
        new LeadershipTransfer(cluster.server(leader), cluster.peersOf(leader), Timing.PRODUCTION)
            .transfer(cluster.replica(leader), cluster.server(cold).getId());

        String next = cluster.awaitLeader(TestCluster.othersThan(cold));
        assertThat(cluster.replica(next).term()).isGreaterThan(term + 1);
      }
    }
  }

  @Test
  void aReplicaThatCouldNotServeYieldsWhenTooFewAnswer() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"))) {
      var elections =
          new ElectionPolicy(
              cluster.peersOf("node-0"),
              new LeaderFitness(new PlainEdge(() -> false), TestCluster.TIMING),
              TestCluster.TIMING);
      assertThat(elections.yields(cluster.replica("node-0"))).isTrue();
    }
  }

  @Test
  void aSilentLeaderIsLostThoughNoConnectionCloses() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      Replica follower = cluster.replica(TestCluster.othersThan(settled(cluster)).getFirst());
      var elections =
          new ElectionPolicy(
              cluster.peersOf(follower.view().node()),
              new LeaderFitness(new PlainEdge(() -> true), TestCluster.TIMING),
              TestCluster.TIMING);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> !elections.candidate(follower).hasLostLeader());
      cluster.stuck.addAll(TestCluster.NAMES);
      cluster.firewall().silence();
      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(TestCluster.TIMEOUT)
          .until(() -> elections.candidate(follower).hasLostLeader());
    }
  }

  /// The watchdog would also mend a wrong choice, so it is off.
  @Test
  void aMovePassesTheShardOnlyToAFitReplica() throws Exception {
    var weakness = new TestCluster.Weakness(UnaryOperator.identity(), false, false);
    try (TestCluster cluster = new TestCluster(root, weakness)) {
      String leader = settled(cluster);
      List<String> others = TestCluster.othersThan(leader);
      String wanted = cluster.replica(others.getFirst()).view().peerId();
      cluster.stuck.addAll(others);
      assertThatThrownBy(
              () -> cluster.raft(leader).admin().passLeadership(TestCluster.SHARD, wanted, true))
          .hasMessageContaining("no other replica is fit");

      cluster.stuck.remove(others.getLast());
      cluster.raft(leader).admin().passLeadership(TestCluster.SHARD, wanted, true);
      assertThat(cluster.awaitLeader(others)).isEqualTo(others.getLast());
    }
  }

  @Test
  void withoutTheWatchdogItKeepsTheShard() throws Exception {
    var weakness = new TestCluster.Weakness(UnaryOperator.identity(), false, false);
    try (TestCluster cluster = new TestCluster(root, weakness)) {
      String leader = settled(cluster);
      cluster.stuck.add(leader);
      await()
          .during(TestCluster.TIMING.majoritySilence())
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.replica(leader).leads());
    }
  }

  @Test
  void aReplicaThatCouldNotServeYieldsOnlyToAFitOneAndNotForEver() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String cold = TestCluster.othersThan(settled(cluster)).getFirst();
      Replica replica = cluster.replica(cold);
      var fitness =
          new LeaderFitness(new PlainEdge(() -> !cluster.stuck.contains(cold)), TestCluster.TIMING);
      var elections = new ElectionPolicy(cluster.peersOf(cold), fitness, TestCluster.TIMING);
      assertThat(elections.yields(replica)).isFalse();
      cluster.stuck.addAll(TestCluster.NAMES);
      assertThat(elections.yields(replica)).isFalse();
      cluster.stuck.retainAll(List.of(cold));
      elections.poll(List.of(replica));
      assertThat(elections.yields(replica)).isTrue();
      await().atMost(TestCluster.TIMEOUT).until(() -> !elections.yields(replica));
    }
  }

  /// The watchdog would also mend a wrong choice, so it is off.
  @Test
  void theFitFollowerSucceedsADeadLeaderAndOneThatIsNotFitStillCan() throws Exception {
    var weakness = new TestCluster.Weakness(UnaryOperator.identity(), false, false);
    try (TestCluster cluster = new TestCluster(root, weakness)) {
      String leader = settled(cluster);
      List<String> others = TestCluster.othersThan(leader);
      cluster.stuck.addAll(List.of(others.getLast(), leader));
      cluster.stop(leader);
      assertThat(cluster.awaitLeader(others)).isEqualTo(others.getFirst());
      cluster.start(leader);
      cluster.stop(others.getFirst());
      assertThat(cluster.awaitLeader()).isIn(cluster.stuck);
    }
  }

  @Test
  void followersWhoseConnectionsBreakKeepALeaderThatAnswers() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = settled(cluster);
      long term = cluster.replica(leader).term();
      // A follower tells of a break for one election timeout only, which a late look misses.
      await()
          .atMost(TestCluster.TIMEOUT)
          .ignoreExceptionsInstanceOf(ConditionTimeoutException.class)
          .until(() -> {
            cluster.firewall().breakConnections();
            for (String follower : TestCluster.othersThan(leader)) {
              await()
                  .pollDelay(Duration.ZERO)
                  .atMost(Duration.ofSeconds(5))
                  .until(() ->
                      cluster.raft(follower).admin().candidate(TestCluster.SHARD).hasLostLeader());
            }
            return true;
          });
      assertThat(cluster.put(leader, "key", "value", TestCluster.TIMEOUT))
          .isInstanceOf(Outcome.Written.class);
      assertThat(cluster.replica(leader).term()).isEqualTo(term);
    }
  }

  @Test
  void anOrderedElectionThatNobodyAnswersDoesNotRaiseTheTermForEver() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = settled(cluster);
      Replica follower = cluster.replica(TestCluster.othersThan(leader).getFirst());
      RaftServer.Division division = follower.view().division();
      TermIndex last = requireNonNull(RaftMemberView.lastEntry(division));
      String leaderId = cluster.replica(leader).view().peerId();
      cluster.firewall().silence();
      assertThat(Transport.orderElection(division, division.getId(), leaderId, last)).isTrue();

      var term = new AtomicLong();
      await()
          .during(TestCluster.TIMING.electionMax().multipliedBy(2))
          .atMost(TestCluster.TIMEOUT)
          .until(() -> term.getAndSet(follower.term()) == follower.term());
    }
  }

  /// No pre-vote gets through, so only an ordered election can raise the term.
  @Test
  void aRestartedReplicaStandsWhenTheOthersKnowNoLeaderEither() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = settled(cluster);
      for (String node : TestCluster.othersThan(leader)) {
        cluster.stop(node);
      }
      cluster.stop(leader);
      cluster.start(leader);
      Replica replica = cluster.replica(leader);
      long term = replica.term();
      var elections =
          new ElectionPolicy(
              new LeaderlessPeers(TermIndex.valueOf(0, 0)),
              new LeaderFitness(new PlainEdge(() -> true), TestCluster.TIMING),
              TestCluster.TIMING);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            elections.poll(List.of(replica));
            return replica.term() > term;
          });
    }
  }

  /// Ratis restarts its own timer with each pre-vote that it grants, so here that timer never
  /// fires.
  @Test
  void aReplicaStandsWhenTheCandidateThatItVotedForIsGone() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      List<String> followers = TestCluster.othersThan(settled(cluster));
      Replica voter = cluster.replica(followers.getFirst());
      RaftServer.Division division = voter.view().division();
      var vote = voteRequest(cluster.server(followers.getLast()), division);
      vote.setCandidateTerm(voter.term() + 1);
      cluster.firewall().silence();
      division.getRaftServer().requestVote(vote.build());
      var elections =
          new ElectionPolicy(
              new LeaderlessPeers(TermIndex.valueOf(0, 0)),
              new LeaderFitness(new PlainEdge(() -> true), TestCluster.TIMING),
              TestCluster.TIMING);

      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            division.getRaftServer().requestVote(vote.setPreVote(true).build());
            elections.poll(List.of(voter));
            return division.getInfo().isCandidate();
          });
    }
  }

  @Test
  void aCandidateWhosePreVoteDoesNotEndSaysThatItHasNoLeader() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String follower = TestCluster.othersThan(settled(cluster)).getFirst();
      RaftServer.Division division = cluster.replica(follower).view().division();
      cluster.firewall().silence();

      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() ->
              division.getInfo().isCandidate()
                  && cluster.raft(follower).admin().candidate(TestCluster.SHARD).hasLostLeader());
    }
  }

  /// Without preferences, the last of the three nodes would win the tie.
  @Test
  void theFollowersOfALeaderThatHasResignedBreakATieAsItDoes() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = settled(cluster);
      Replica follower = cluster.replica(TestCluster.othersThan(leader).getFirst());
      long term = follower.term();
      var elections =
          new ElectionPolicy(
              new LeaderlessPeers(
                  requireNonNull(RaftMemberView.lastEntry(follower.view().division()))),
              new LeaderFitness(new PlainEdge(() -> false), TestCluster.TIMING),
              TestCluster.TIMING);
      elections.prefer(Map.of(TestCluster.SHARD, List.of(follower.view().peerId())));

      elections.closed(follower, cluster.replica(leader).view().peerId());

      await().atMost(TestCluster.TIMEOUT).until(() -> follower.term() > term);
    }
  }

  /// The candidate claims to have the same log as the voter.
  private static RequestVoteRequestProto.Builder voteRequest(
      RaftServer candidate, RaftServer.Division voter) {
    var vote =
        RequestVoteRequestProto.newBuilder()
            .setCandidateLastEntry(requireNonNull(RaftMemberView.lastEntry(voter)).toProto());
    vote.getServerRequestBuilder()
        .setRequestorId(candidate.getId().toByteString())
        .setReplyId(voter.getId().toByteString())
        .getRaftGroupIdBuilder()
        .setId(voter.getMemberId().getGroupId().toByteString());
    return vote;
  }

  private record LeaderlessPeers(TermIndex last) implements RaftPeerClient {
    @Override
    public CompletableFuture<ElectionCandidate> candidate(String peerId, int shard) {
      return CompletableFuture.completedFuture(
          new ElectionCandidate(peerId, last.getTerm(), last.getIndex(), false, true));
    }

    @Override
    public CompletableFuture<long[]> terms(String peerId, int[] shards) {
      return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<OptionalLong> clock(String peerId) {
      return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<Long> readIndex(String leaderId, int shard) {
      return new CompletableFuture<>();
    }
  }

  /// Here it is the old leader that asks, and never goes on to an election.
  @Test
  void aCandidateThatAsksAgainAndAgainKeepsNobodyFromStanding() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = settled(cluster);
      List<String> others = TestCluster.othersThan(leader);
      RaftServer.Division asked = cluster.replica(others.getFirst()).view().division();
      var vote =
          voteRequest(cluster.server(leader), asked)
              .setPreVote(true)
              // Each heartbeat cancels the calls of its own term and of older ones: see
              // VoteRequestCanceller.
              .setCandidateTerm(Long.MAX_VALUE);
      var wire = cluster.server(others.getLast()).getServerRpc();
      assertThat(wire.requestVote(vote.build()).getServerReply().getSuccess()).isTrue();

      cluster.firewall().isolate(leader);

      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(TestCluster.TIMEOUT)
          .ignoreExceptions()
          .until(() -> !wire.requestVote(vote.build()).getServerReply().getSuccess());
      assertThat(cluster.awaitLeader(others)).isIn(others);
    }
  }

  /// All have the same log, and have applied it.
  private static String settled(TestCluster cluster) {
    String leader = cluster.awaitLeader();
    cluster.awaitFirstEntries();
    TestCluster.NAMES.forEach(node -> CatchUpTest.awaitCaughtUp(cluster, node));
    // A replica that has lagged is unfit until its watchdog looks again.
    for (String node : TestCluster.NAMES) {
      await()
          .pollDelay(Duration.ZERO)
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.raft(node).admin().candidate(TestCluster.SHARD).isFit());
    }
    return leader;
  }
}
