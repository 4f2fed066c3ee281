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

  /// The followers of a leader hear of its end within milliseconds of each other.
  private static final Duration ASK_AGAIN_AFTER = Duration.ofMillis(10);

  private static final int ASKS_MAX = 10;

  private final RaftPeerClient peers;
  private final LeaderFitness fitness;
  private final Timing timing;
  private final ShardTaskRunner succession = new ShardTaskRunner("succession-");

  private volatile Map<Integer, List<String>> preferredLeaders = Map.of();

  private record Loss(long term, long atNanos) {}

  /// By shard, when its leader's connection closed last. That says nothing about a later term.
  private final Map<Integer, Loss> losses = new ConcurrentHashMap<>();

  /// By shard, since when it has had no leader and this node has left the election to others.
  private final Map<Integer, Long> yieldsSinceNanos = new ConcurrentHashMap<>();

  /// By shard, the term in which this node has last asked for pre-votes.
  private final Map<Integer, Long> preVoteTerms = new ConcurrentHashMap<>();

  public ElectionPolicy(RaftPeerClient peers, LeaderFitness fitness, Timing timing) {
    this.peers = peers;
    this.fitness = fitness;
    this.timing = timing;
  }

  /// @throws IOException when the replica is closed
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

  /// Silence does not count for a replica that asks for real votes: a rival would split them.
  private boolean hasLostLeader(Replica replica) throws IOException {
    return (losses.get(replica.shard()) instanceof Loss(var term, var atNanos)
            && term == replica.term()
            && System.nanoTime() - atNanos < timing.electionMin().toNanos())
        || replica.view().hearsNoLeader(timing.electionMin())
        || isStuckInPreVote(replica);
  }

  /// While one voter is silent and another one refuses, Ratis repeats a pre-vote for ever. Such a
  /// candidate is no rival, and must not keep the replica that can win from standing.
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

  /// Whether a replica whose election timeout has passed leaves the election to a fitter one. Not
  /// for long: that one may be unable to reach a majority. It also yields when too few answer in
  /// time, as happens in a process that has just started. Ask before each pre-vote. Blocks for a
  /// moment.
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

  /// Ratis sleeps a whole timeout between two looks at its leader, so it may need two of them to
  /// notice a silence.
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

  /// A voter that has restarted or resigned first leaves some time to a successor that was chosen
  /// by [FirstElection] or [LeadershipTransfer]. If it knows of an election since its last entry,
  /// it leaves that a whole timeout, so that a slow election is not overtaken by another one.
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

  /// The connection on which a peer sent entries or heartbeats to a replica has closed.
  public void closed(Replica replica, String peerId) {
    if (peerId.equals(replica.view().leaderId())) {
      losses.put(replica.shard(), new Loss(replica.term(), System.nanoTime()));
      succession.start(replica, () -> succeed(replica, peerId));
    }
  }

  /// Ratis' pre-vote cannot serve here, because followers refuse it for an election timeout after
  /// their last heartbeat. In its place a majority must say that it has lost the leader, too.
  ///
  /// @param leader null if the replica knows none. That can last long, so each poll asks only once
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

  /// Does nothing if another term has begun, or another leader is known by now.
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
