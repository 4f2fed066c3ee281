package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.ratis.PreVoteStarter;
import io.ringhold.server.raft.ratis.Transport;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// Decides when this node's replicas start a Raft election: at once when their leader is gone, and
/// later than other replicas while they could not serve clients. See ADR 26.
public final class ElectionPolicy {
  private static final Logger LOG = System.getLogger(ElectionPolicy.class.getName());

  /// The pause before the voters are asked again. They notice a lost leader within milliseconds.
  private static final Duration ASK_AGAIN_AFTER = Duration.ofMillis(10);

  private static final int ASKS_MAX = 10;

  private final RaftPeerClient peers;
  private final LeaderFitness fitness;
  private final Timing timing;
  private final ShardTaskRunner succession = new ShardTaskRunner("succession-");

  private volatile Map<Integer, List<String>> preferredLeaders = Map.of();

  private record Loss(long term, long atNanos) {}

  /// When, and in which term, the connection from each shard's leader last closed.
  private final Map<Integer, Loss> losses = new ConcurrentHashMap<>();

  /// For each leaderless shard, when this node first found itself unfit to stand for election.
  private final Map<Integer, Long> yieldsSinceNanos = new ConcurrentHashMap<>();

  /// For each shard, the term in which this node last tried to begin a pre-vote.
  private final Map<Integer, Long> preVoteTerms = new ConcurrentHashMap<>();

  public ElectionPolicy(RaftPeerClient peers, LeaderFitness fitness, Timing timing) {
    this.peers = peers;
    this.fitness = fitness;
    this.timing = timing;
  }

  /// Reports a replica's log position and its fitness to lead. Throws if the replica is closed.
  public ElectionCandidate candidate(Replica replica) throws IOException {
    TermIndex last = RaftMemberView.lastEntry(replica.view().division());
    long index = last == null ? -1 : last.getIndex();
    return new ElectionCandidate(
        replica.view().peerId(),
        last == null ? 0 : last.getTerm(),
        index,
        fitness.isFit(replica, index),
        hasLostLeader(replica));
  }

  /// Whether this replica has lost its leader: the leader's connection has just closed, it is a
  /// follower that knows no leader or has not heard it for a timeout, or it is stuck in a pre-vote.
  /// It is false while the replica asks for real votes, so that no rival stands and splits them.
  private boolean hasLostLeader(Replica replica) throws IOException {
    return (losses.get(replica.shard()) instanceof Loss(var term, var atNanos)
            && term == replica.term()
            && System.nanoTime() - atNanos < timing.electionMin().toNanos())
        || replica.view().hearsNoLeader(timing.electionMin())
        || isStuckInPreVote(replica);
  }

  /// Whether the replica keeps repeating a pre-vote, as Ratis does while one voter is silent and
  /// another refuses. Such a candidate must not keep a replica that can win from being elected.
  private boolean isStuckInPreVote(Replica replica) throws IOException {
    return Objects.equals(preVoteTerms.get(replica.shard()), replica.term())
        && replica.view().division().getInfo().getRoleInfoProto() instanceof RoleInfoProto role
        && role.hasCandidateInfo()
        && role.getRoleElapsedTimeMs() >= timing.firstElectionMin().toMillis();
  }

  private List<ElectionCandidate> candidates(Replica replica, List<String> voters)
      throws IOException {
    List<String> others =
        voters.stream().filter(id -> !id.equals(replica.view().peerId())).toList();
    List<ElectionCandidate> all = new ArrayList<>(peers.candidates(others, replica.shard()));
    if (others.size() < voters.size()) {
      all.add(candidate(replica));
    }
    return all;
  }

  /// Whether this replica skips its pre-vote: it is unfit to lead, and either a fit replica could
  /// win, or too few voters answer in time, as in a process that has just started. It yields only
  /// for a limited time, because the fit replica may be unable to reach a majority. Call this
  /// before each pre-vote. It blocks for a moment.
  public boolean yields(Replica replica) throws IOException {
    preVoteTerms.put(replica.shard(), replica.term());
    if (candidate(replica).isFit()) {
      return false;
    }
    long since = yieldsSinceNanos.computeIfAbsent(replica.shard(), _ -> System.nanoTime());
    List<String> voters = replica.view().voters();
    return System.nanoTime() - since < timing.yielding().toNanos()
        && ElectionCandidate.best(candidates(replica, voters), voters.size())
            .map(best -> best.isFit() && !best.peerId().equals(replica.view().peerId()))
            .orElse(true);
  }

  /// Starts a background check for an early election in each shard whose leader is silent or
  /// unknown. Ratis checks once per election timeout, so it may need two to notice a lost leader.
  void poll(Iterable<Replica> replicas) {
    for (Replica replica : replicas) {
      if (replica.view().leaderId() instanceof String leader) {
        yieldsSinceNanos.remove(replica.shard());
        if (replica.view().hearsNoLeader(timing.electionMin())) {
          succession.start(replica, () -> succeed(replica, leader));
        }
      } else if (mayStandWithoutLeader(replica)) {
        succession.start(replica, () -> succeed(replica, null));
      }
    }
  }

  /// Whether a voter that knows no leader has waited long enough to start an election. It leaves
  /// some time to a successor chosen by [FirstElection] or [LeadershipTransfer]. If it knows of an
  /// election since its last entry, it waits a whole timeout, so that a slow election can finish.
  private boolean mayStandWithoutLeader(Replica replica) {
    try {
      RaftServer.Division division = replica.view().division();
      return replica.view().voters().contains(replica.view().peerId())
          && division.getRaftLog().getLastEntryTermIndex() instanceof TermIndex last
          && division.getInfo().getRoleInfoProto().getRoleElapsedTimeMs()
              >= (last.getTerm() == replica.term()
                      ? timing.firstElectionMin()
                      : timing.electionMin())
                  .toMillis();
    } catch (IOException | RuntimeException _) {
      return false; // It is closed, or has closed meanwhile.
    }
  }

  public void prefer(Map<Integer, List<String>> peerIds) {
    preferredLeaders = Map.copyOf(peerIds);
  }

  /// Handles the end of a peer's AppendEntries stream. If it was the leader, an election may start.
  public void closed(Replica replica, String peerId) {
    if (peerId.equals(replica.view().leaderId())) {
      losses.put(replica.shard(), new Loss(replica.term(), System.nanoTime()));
      succession.start(replica, () -> succeed(replica, peerId));
    }
  }

  /// Starts an election if a majority has lost the leader and this replica is the best candidate.
  /// Ratis' pre-vote is no use here: followers refuse it for a timeout after their last heartbeat.
  ///
  /// @param leader null if none is known. That can last long, so the voters are asked only once
  private void succeed(Replica replica, @Nullable String leader) {
    int asksMax = leader == null ? 1 : ASKS_MAX;
    long term = replica.term();
    try {
      for (int asks = 0;
          asks < asksMax && Objects.equals(leader, replica.view().leaderId());
          asks++) {
        List<String> voters = replica.view().voters();
        List<ElectionCandidate> all = candidates(replica, voters);
        if (all.stream().anyMatch(one -> one.peerId().equals(leader) && !one.hasLostLeader())) {
          return;
        }
        if (ElectionCandidate.areLeaderless(all, voters.size(), leader)) {
          // Older builds also replace a silent leader, and they compare without preferences. A
          // leader that has resigned compares with them, so its followers must too, or two stand.
          List<String> preferred =
              leader == null || all.stream().anyMatch(one -> one.peerId().equals(leader))
                  ? preferredLeaders.getOrDefault(replica.shard(), List.of())
                  : List.of();
          if (ElectionCandidate.best(all, voters.size(), preferred)
              .filter(best -> best.peerId().equals(replica.view().peerId()))
              .isPresent()) {
            stand(replica, leader, term);
          }
          return;
        }
        Thread.sleep(ASK_AGAIN_AFTER);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      LOG.log(Level.DEBUG, "shard={0} elects after its timeout: {1}", replica.shard(), e);
    }
  }

  /// Makes a follower stand for election, unless `term` has ended or a leader other than the lost
  /// `leader` is known by now. If its log has no entry of `term`, it begins with a pre-vote.
  private static void stand(Replica replica, @Nullable String leader, long term)
      throws IOException {
    RaftServer.Division division = replica.view().division();
    if (!division.getInfo().isFollower()) {
      return; // It stands already, and Ratis would log a warning for the order.
    }
    TermIndex last = RaftMemberView.lastEntry(division);
    String orderedBy = leader == null ? replica.view().peerId() : leader;
    boolean stands =
        (last != null && last.getTerm() == term)
            ? Transport.orderElection(division, division.getId(), orderedBy, last)
            : PreVoteStarter.start(division, term);
    if (stands) {
      LOG.log(
          Level.INFO,
          "shard={0} {1}: standing for election",
          replica.shard(),
          leader == null
              ? "has no leader"
              : "its leader %s is gone".formatted(ShardGroup.nodeOf(leader)));
    }
  }
}
