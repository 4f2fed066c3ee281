package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/// Makes a leader step down if it has lost its majority (CheckQuorum), refuses all writes, or can
/// no longer replicate to a follower. A stuck leader hands over instead; see [LeaderFitness].
///
/// Ratis 3.3.0 looks at its followers only while nothing else happens in the group, so a cut-off
/// leader that still receives writes would never step down by itself. It may also refuse writes for
/// ever; see `HandoverStallTracker`.
public final class LeadershipWatchdog {
  private static final Logger LOG = System.getLogger(LeadershipWatchdog.class.getName());

  private final Supplier<List<Replica>> replicas;
  private final LeadershipTransfer leaderTransfer;
  private final boolean forcesDown;
  private final long silenceMsMax;
  private final Duration refusingMax;
  private final PeerOutageLogger outageLogger;
  private final StuckFollowerWatchdog stuckFollowers;
  private final LeaderFitness fitness;
  private final ElectionPolicy elections;
  private final ShardTaskRunner handovers = new ShardTaskRunner("hand-over-");

  /// @param forcesDown whether this makes leaders step down or hand over; false only in tests
  public LeadershipWatchdog(
      Supplier<List<Replica>> replicas,
      LeadershipTransfer leaderTransfer,
      Timing timing,
      boolean forcesDown,
      StuckFollowerWatchdog stuckFollowers,
      PeerReconnector reconnector,
      LeaderFitness fitness,
      ElectionPolicy elections) {
    this.fitness = fitness;
    this.elections = elections;
    this.replicas = replicas;
    this.leaderTransfer = leaderTransfer;
    this.forcesDown = forcesDown;
    this.silenceMsMax = timing.majoritySilence().toMillis();
    this.refusingMax = timing.handover().plus(timing.majoritySilence());
    this.stuckFollowers = stuckFollowers;
    this.outageLogger = new PeerOutageLogger(timing, reconnector);
  }

  /// Checks the leadership of all replicas once. Only one thread may call this.
  public void poll() {
    fitness.poll(replicas.get());
    elections.poll(replicas.get());
    if (forcesDown) {
      replicas.get().forEach(this::check);
    }
    outageLogger.poll(replicas.get());
    stuckFollowers.poll(replicas.get());
  }

  private void check(Replica replica) {
    try {
      if (majorityIsSilent(replica.view().division())) {
        LOG.log(
            Level.WARNING,
            "shard={0} this node leads it but a majority has been silent for {1} ms: stepping down",
            replica.shard(),
            silenceMsMax);
        leaderTransfer.stepDown(replica);
      } else if (replica.handoverStall().lasted().compareTo(refusingMax) > 0) {
        replica.handoverStall().end();
        LOG.log(
            Level.WARNING,
            "shard={0} this node leads it but has refused all writes for {1} ms, for a handover that does not end: stepping down",
            replica.shard(),
            refusingMax.toMillis());
        leaderTransfer.stepDown(replica);
      } else if (replica.view().stillLeads(replica.stateMachine().appenders().termOfFailure())) {
        LOG.log(
            Level.WARNING,
            "shard={0} this node leads it but sending the log to a follower has failed: stepping down",
            replica.shard());
        leaderTransfer.stepDown(replica);
      } else if (replica.view().division().getInfo().isLeader()) {
        fitness
            .whyStuck(replica)
            .ifPresent(why -> handovers.start(replica, () -> handOver(replica, why)));
      }
    } catch (IOException | RuntimeException e) {
      LOG.log(Level.DEBUG, "shard={0} not checked: {1}", replica.shard(), e.getMessage());
    }
  }

  private void handOver(Replica replica, String why) {
    leaderTransfer
        .handOverToFit(replica)
        .ifPresent(to ->
            LOG.log(
                Level.WARNING,
                "shard={0} this node led it but {1}: handed over to node {2}",
                replica.shard(),
                why,
                to));
  }

  private boolean majorityIsSilent(RaftServer.Division division) {
    DivisionInfo info = division.getInfo();
    if (!info.isLeader()) {
      return false;
    }
    RoleInfoProto role = info.getRoleInfoProto();
    // Ratis lets a new leader's followers begin as if they had been silent for an election timeout.
    if (role.getRoleElapsedTimeMs() <= silenceMsMax) {
      return false;
    }
    Set<String> heard = new HashSet<>(Set.of(division.getPeer().getId().toString()));
    role.getLeaderInfo().getFollowerInfoList().stream()
        .filter(follower -> follower.getLastRpcElapsedTimeMs() <= silenceMsMax)
        .forEach(follower -> heard.add(follower.getId().getId().toStringUtf8()));
    return !RaftVoters.majorityIn(RaftVoters.halves(division.getRaftConf()), heard);
  }
}
