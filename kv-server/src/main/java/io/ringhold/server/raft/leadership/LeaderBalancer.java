package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.raft.group.PeerDisks;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.ReplicaReport;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Timing;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;

/// Transfers the leadership of each shard back to its preferred leader, so that leaders are spread
/// as the placement says, whoever has won the elections.
///
/// Elections know no preference: after a start the first node that is up leads nearly everything. A
/// leadership moves only to a preferred node that has answered promptly and kept up for a while;
/// one that is stopping or has just come back is left alone. See also [WarmUpPacer].
public final class LeaderBalancer {
  private static final Logger LOG = System.getLogger(LeaderBalancer.class.getName());

  /// The fewest consecutive checks in which the preferred leader must be caught up and ready before
  /// it gets the leadership. They last longer than a shutdown, so a stopping node gets none.
  private static final int CHECKS_IN_A_ROW = 10;

  private static final int CHECKS_MORE_A_TURN = 3;
  private static final int TURNS = 8;

  /// How many checks in a row have found the same peer.
  private record Streak(String peerId, int checks) {
    Streak then(Streak next) {
      return peerId.equals(next.peerId) ? new Streak(peerId, checks + next.checks) : next;
    }
  }

  private final LeadershipTransfer leaderTransfer;
  private final Timing timing;
  private final RaftPeerClient peers;
  private final PeerDisks disks;
  private volatile Map<Integer, List<String>> preferredLeaders = Map.of();
  private final Map<Integer, Streak> goodChecks = new ConcurrentHashMap<>();
  private final Map<Integer, Long> givenAtNanos = new ConcurrentHashMap<>();

  public LeaderBalancer(
      LeadershipTransfer leaderTransfer, Timing timing, RaftPeerClient peers, PeerDisks disks) {
    this.leaderTransfer = leaderTransfer;
    this.timing = timing;
    this.peers = peers;
    this.disks = disks;
  }

  public void prefer(Map<Integer, List<String>> peerIds) {
    preferredLeaders = Map.copyOf(peerIds);
  }

  public void check(Replica replica) {
    try {
      Map<Integer, List<String>> wishes = preferredLeaders;
      // The peer of the current streak goes first. Otherwise a more preferred peer that comes and
      // goes would keep restarting the count.
      String tried =
          goodChecks.get(replica.shard()) instanceof Streak streak ? streak.peerId() : null;
      String preferred =
          wishes.getOrDefault(replica.shard(), List.of()).stream()
              .takeWhile(peerId -> !ShardGroup.nodeOf(peerId).equals(replica.leader()))
              .sorted(Comparator.comparing(peerId -> !peerId.equals(tried)))
              .filter(peerId -> couldTakeOver(peerId, replica))
              .findFirst()
              .orElse(null);
      if (preferred == null) {
        goodChecks.remove(replica.shard());
      } else if (goodChecks.merge(replica.shard(), new Streak(preferred, 1), Streak::then).checks()
          >= checksBefore(replica.shard(), wishes)) {
        goodChecks.remove(replica.shard());
        givenAtNanos.put(replica.shard(), System.nanoTime());
        leaderTransfer.transfer(replica, RaftPeerId.valueOf(preferred));
        LOG.log(Level.DEBUG, "shard={0} leadership given to peer={1}", replica.shard(), preferred);
      }
    } catch (Exception e) {
      LOG.log(Level.DEBUG, "shard={0} leadership not moved: {1}", replica.shard(), e.getMessage());
    }
  }

  private boolean couldTakeOver(String peerId, Replica replica) {
    ReplicaReport report = replica.stats().report();
    return report.voters().contains(peerId)
        && report.peers().stream()
            .anyMatch(peer ->
                peer.peerId().equals(peerId)
                    && peer.lastResponseMs() <= timing.prompt().toMillis()
                    && report.committedIndex() - peer.matchIndex() <= RaftMemberView.NEAR)
        && !disks.isFull(peerId)
        && !hasJustComeBack(replica.shard())
        && isFit(peerId, replica);
  }

  /// Asks the peer whether it could serve clients at once, which timely replication does not prove.
  private boolean isFit(String peerId, Replica replica) {
    return peers.candidates(List.of(peerId), replica.shard()).stream()
        .anyMatch(ElectionCandidate::isFit);
  }

  /// Returns in how many checks in a row a shard's preferred leader must be ready before it takes
  /// over. `wishes` has each shard's preferred leaders. Shards with the same first choice get
  /// staggered numbers, as a new process leads slowly and they would stall together, and longer.
  static int checksBefore(int shard, Map<Integer, List<String>> wishes) {
    Optional<String> to = wishes.getOrDefault(shard, List.of()).stream().findFirst();
    long earlier =
        wishes.entrySet().stream()
            .filter(
                wish -> wish.getKey() < shard && wish.getValue().stream().findFirst().equals(to))
            .count();
    return CHECKS_IN_A_ROW + CHECKS_MORE_A_TURN * (int) (earlier % TURNS);
  }

  /// Whether this node gave the shard away lately and got it back, as from a node with a full disk.
  private boolean hasJustComeBack(int shard) {
    Long given = givenAtNanos.get(shard);
    return given != null && System.nanoTime() - given < timing.betweenHandovers().toNanos();
  }
}
