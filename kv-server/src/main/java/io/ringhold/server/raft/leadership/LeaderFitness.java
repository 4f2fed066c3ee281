package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.ReplicaReport;
import io.ringhold.server.raft.ratis.RaftNodeHooks;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.server.RaftServer;

/// Checks whether this node's replicas could serve clients as leaders. Raft cannot tell: its
/// heartbeats continue while a node starts, and while its event loop, disk or state machine hangs.
public final class LeaderFitness {
  /// A leader hands over at this apply lag. [Timing] does not scale it: test disks are no quicker.
  private static final Duration LAG_MAX = Duration.ofSeconds(2);

  /// The node counts as hung if this many polls in a row find it unresponsive. One may be a pause.
  private static final int POLLS_UNTIL_STUCK = 2;

  private final RaftNodeHooks node;
  private final Map<Integer, ApplyLagTracker> lags = new ConcurrentHashMap<>();
  private final Timing timing;
  private final Map<Integer, HandoverBackoff> backoffs = new HashMap<>();
  private int pollsWithoutServing;

  public LeaderFitness(RaftNodeHooks node, Timing timing) {
    this.timing = timing;
    this.node = node;
  }

  /// Samples the node's responsiveness, each replica's lag and each leader's progress. Call it on
  /// [#whyStuck]'s thread.
  void poll(Iterable<Replica> replicas) {
    pollsWithoutServing = node.servesClients() ? 0 : pollsWithoutServing + 1;
    for (Replica replica : replicas) {
      lag(replica).poll(replica.appliedIndex(), heldByOthers(replica), System.nanoTime());
      long term = replica.term();
      if (replica.view().stillLeads(term)) {
        backoff(replica).poll(term, replica.appliedIndex(), System.nanoTime());
      }
    }
  }

  /// Returns the index that is committed, or would be if this leader's own disk had synced it.
  private static long heldByOthers(Replica replica) {
    try {
      RaftServer.Division division = replica.view().division();
      List<String> voters = replica.view().voters();
      return ReplicaReport.PeerProgress.of(division.getInfo()).stream()
          .filter(follower -> voters.contains(follower.peerId()))
          .map(ReplicaReport.PeerProgress::matchIndex)
          .sorted(Comparator.reverseOrder())
          .skip(Math.max(0, voters.size() / 2 - 1))
          .reduce(division.getRaftLog().getLastCommittedIndex(), Math::max);
    } catch (IOException | RuntimeException _) {
      return -1; // closed, now or while we looked
    }
  }

  private ApplyLagTracker lag(Replica replica) {
    return lags.computeIfAbsent(replica.shard(), _ -> new ApplyLagTracker());
  }

  private HandoverBackoff backoff(Replica replica) {
    return backoffs.computeIfAbsent(replica.shard(), _ -> new HandoverBackoff(timing));
  }

  public WarmUpPacer.Progress progress(Replica replica) {
    return new WarmUpPacer.Progress(
        replica.shard(),
        replica.appliedIndex(),
        replica.view().stillLeads(replica.term()),
        !lag(replica).lasts().isZero());
  }

  boolean isFit(Replica replica, long lastIndex) {
    return node.servesClients()
        && replica.stateMachine().halt() == null
        && lastIndex - replica.appliedIndex() <= RaftMemberView.NEAR
        && lag(replica).lasts().isZero()
        && replica.pressure() < 1;
  }

  /// Returns why another replica should lead in place of this one, or empty if nothing is wrong.
  Optional<String> whyStuck(Replica replica) {
    if (pollsWithoutServing >= POLLS_UNTIL_STUCK
        && backoff(replica).allows(replica.term(), node.clientsWait(), System.nanoTime())) {
      return Optional.of("does not get to its clients' requests");
    }
    long unapplied = heldByOthers(replica) - replica.appliedIndex();
    if (unapplied > RaftMemberView.NEAR) {
      return Optional.of("has yet to apply %d entries".formatted(unapplied));
    }
    return Optional.of(lag(replica).lasts())
        .filter(lasts -> lasts.compareTo(LAG_MAX) >= 0)
        .map(lasts -> "applies its log %d ms late".formatted(lasts.toMillis()));
  }
}
