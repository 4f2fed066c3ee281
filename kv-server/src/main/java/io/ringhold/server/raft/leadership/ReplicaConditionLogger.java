package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.group.ReplicaReport.PeerProgress;
import io.ringhold.server.raft.ratis.RaftNodeHooks;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.PeriodicRunner;
import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Logs each change of a [ReplicaCondition], and each time that the whole process stood still. It
/// runs only if the log category `conditions` is set to DEBUG.
///
/// Each line ends with the monotonic clock. The processes of one machine share that clock, and
/// nobody can set it, so `kv verify` can compare these lines with its history.
public final class ReplicaConditionLogger {
  private static final Logger LOG = System.getLogger("conditions");
  private static final Duration PERIOD = Duration.ofMillis(100);
  private static final Duration STALL_MIN = Duration.ofMillis(500);

  /// At this delay, request queueing on the node means `OVERLOADED`, and write latency `QUEUEING`.
  private static final Duration SLOW = Duration.ofMillis(250);

  private record Sample(
      long term, ReplicaCondition condition, ReplicaCondition.@Nullable Leader leader) {
    static final Sample CLOSED = new Sample(0, ReplicaCondition.CLOSED, null);
  }

  private final RaftNodeHooks node;
  private final PeerReconnector peers;
  private final Timing timing;
  private Map<Integer, Sample> samples = Map.of();
  private long polledAtNanos = System.nanoTime();

  public ReplicaConditionLogger(RaftNodeHooks node, PeerReconnector peers, Timing timing) {
    this.node = node;
    this.peers = peers;
    this.timing = timing;
  }

  public void start(PeriodicRunner thread, Supplier<List<Replica>> replicas) {
    if (LOG.isLoggable(Level.DEBUG)) {
      log("all replicas are closed");
      thread.every(PERIOD, () -> poll(replicas.get()));
    }
  }

  private void poll(List<Replica> replicas) {
    Duration late = Duration.ofNanos(System.nanoTime() - polledAtNanos).minus(PERIOD);
    if (late.compareTo(STALL_MIN) >= 0) {
      log("stalled_ms=" + late.toMillis());
    }
    Map<Integer, Sample> next = new HashMap<>();
    samples.keySet().forEach(shard -> next.put(shard, Sample.CLOSED));
    replicas.forEach(replica -> next.put(replica.shard(), sample(replica)));
    next.forEach((shard, now) -> {
      Sample before = samples.getOrDefault(shard, Sample.CLOSED);
      if (now.term() != before.term() || now.condition() != before.condition()) {
        log("shard=" + shard + " term=" + now.term() + " condition=" + now.condition().word());
      }
    });
    samples = next;
    polledAtNanos = System.nanoTime();
  }

  private static void log(String event) {
    LOG.log(Level.DEBUG, event + " monotonic_ns=" + System.nanoTime());
  }

  private Sample sample(Replica replica) {
    try {
      RaftServer.Division division = replica.view().division();
      long term = division.getInfo().getCurrentTerm();
      if (!division.getInfo().isLeader()) {
        return new Sample(term, withoutLeadership(replica, division), null);
      }
      ReplicaCondition.Leader now = leader(replica, division);
      ReplicaCondition.Leader before =
          samples.getOrDefault(replica.shard(), Sample.CLOSED).leader();
      return new Sample(term, ReplicaCondition.of(before == null ? now : before, now), now);
    } catch (IOException | RuntimeException _) {
      return Sample.CLOSED; // It is closed, or has closed meanwhile.
    }
  }

  private ReplicaCondition withoutLeadership(Replica replica, RaftServer.Division division) {
    if (division.getInfo().isFollower() && !replica.view().hearsNoLeader(timing.electionMin())) {
      return ReplicaCondition.FOLLOWING;
    }
    if (division.getRaftConf().getPeer(division.getId()) == null) {
      return ReplicaCondition.CLOSED;
    }
    Stream<String> answering =
        division.getRaftConf().getAllPeers().stream()
            .map(peer -> peer.getId().toString())
            .filter(peerId -> !peers.isSilent(peerId) && node.isClearedBy(peerId));
    return isMajorityWith(division, answering)
        ? ReplicaCondition.ELECTING
        : ReplicaCondition.ISOLATED;
  }

  private ReplicaCondition.Leader leader(Replica replica, RaftServer.Division division) {
    Stream<String> answering =
        PeerProgress.of(division.getInfo()).stream()
            .filter(follower -> follower.lastResponseMs() < timing.electionMin().toMillis())
            .map(PeerProgress::peerId);
    return new ReplicaCondition.Leader(
        division.getRaftLog().getNextIndex() - 1,
        division.getRaftLog().getLastCommittedIndex(),
        replica.appliedIndex(),
        isMajorityWith(division, answering),
        division.getInfo().isLeaderReady(),
        !replica.handoverStall().lasted().isZero(),
        node.clientsWait().compareTo(SLOW) >= 0 || replica.pressure() >= 1,
        replica.writeLatency().latency().compareTo(SLOW) >= 0);
  }

  private static boolean isMajorityWith(RaftServer.Division self, Stream<String> peerIds) {
    Set<String> all =
        Stream.concat(Stream.of(self.getId().toString()), peerIds).collect(Collectors.toSet());
    return RaftVoters.majorityIn(RaftVoters.halves(self.getRaftConf()), all);
  }
}
