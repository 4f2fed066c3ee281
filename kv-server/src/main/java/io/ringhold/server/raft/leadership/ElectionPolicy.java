package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.ShardGroup;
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
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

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

  /// By shard, when its leader's connection closed last.
  private final Map<Integer, Long> lostAtNanos = new ConcurrentHashMap<>();

  /// By shard, since when it has had no leader and this node has left the election to others.
  private final Map<Integer, Long> yieldsSinceNanos = new ConcurrentHashMap<>();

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

  /// Silence does not count for a replica that stands itself: a rival would split the votes.
  private boolean hasLostLeader(Replica replica) {
    return (lostAtNanos.get(replica.shard()) instanceof Long lostAt
            && System.nanoTime() - lostAt < timing.electionMin().toNanos())
        || replica.view().hearsNoLeader(timing.electionMin());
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
  /// time, as happens in a process that has just started. Blocks for a moment.
  public boolean yields(Replica replica) throws IOException {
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
      }
    }
  }

  /// The connection on which a peer sent entries or heartbeats to a replica has closed.
  public void closed(Replica replica, String peerId) {
    if (peerId.equals(replica.view().leaderId())) {
      lostAtNanos.put(replica.shard(), System.nanoTime());
      succession.start(replica, () -> succeed(replica, peerId));
    }
  }

  /// Ratis' pre-vote cannot serve here, because followers refuse it for an election timeout after
  /// their last heartbeat. In its place a majority must say that it has lost the leader, too.
  private void succeed(Replica replica, String leader) {
    try {
      for (int asks = 0; asks < ASKS_MAX && leader.equals(replica.view().leaderId()); asks++) {
        List<String> voters = replica.view().voters();
        List<ElectionCandidate> all = candidates(replica, voters);
        if (all.stream().anyMatch(one -> one.peerId().equals(leader))) {
          return;
        }
        if (2 * all.stream().filter(ElectionCandidate::hasLostLeader).count() > voters.size()) {
          if (ElectionCandidate.best(all, voters.size())
              .filter(best -> best.peerId().equals(replica.view().peerId()))
              .isPresent()) {
            stand(replica, leader);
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

  /// In the name of the leader, so that Ratis refuses once another term has begun.
  private static void stand(Replica replica, String leader) throws IOException {
    RaftServer.Division division = replica.view().division();
    TermIndex last = RaftMemberView.lastEntry(division);
    if (last != null && Transport.orderElection(division, division.getId(), leader, last)) {
      LOG.log(
          Level.INFO,
          "shard={0} its leader {1} is gone: standing for election",
          replica.shard(),
          ShardGroup.nodeOf(leader));
    }
  }
}
