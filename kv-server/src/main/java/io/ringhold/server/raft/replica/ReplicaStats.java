package io.ringhold.server.raft.replica;

import io.ringhold.server.cluster.RequestRates;
import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.group.ReplicaReport;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.shard.Leases;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer;

/// Reports the Raft progress, load, locks and leases of one replica, for status pages and metrics.
public final class ReplicaStats {
  private final Replica replica;
  private final LogDirectories logs;
  private final LockWaits waits;
  private final RequestRateSampler sampler;

  ReplicaStats(Replica replica, LogDirectories logs, LockWaits waits, RequestRateSampler sampler) {
    this.replica = replica;
    this.logs = logs;
    this.waits = waits;
    this.sampler = sampler;
  }

  /// How the replica stands; asks nobody.
  public ReplicaReport report() {
    String problem = replica.problem();
    RaftServer.Division division = problem == null ? replica.view().divisionOrNull() : null;
    return new ReplicaReport(
        replica.shard(),
        division == null
            ? ReplicaReport.Role.QUARANTINED
            : ReplicaReport.Role.of(division.getInfo()),
        division == null ? -1 : division.getInfo().getCurrentTerm(),
        replica.leader(),
        division == null ? -1 : division.getRaftLog().getLastCommittedIndex(),
        replica.appliedIndex(),
        lag(),
        replica.store().durable(),
        replica.lastVersion(),
        logs.bytes(replica.group().id()),
        replica.store().stats(),
        problem,
        division == null ? List.of() : RaftVoters.peerIds(division.getRaftConf()),
        division == null ? List.of() : ReplicaReport.PeerProgress.of(division.getInfo()));
  }

  /// Entries that the shard has committed, as far as this replica has heard, and that it has not
  /// applied; -1 when it is closed or just being opened.
  public long lag() {
    try {
      long committed =
          replica.view().division().getCommitInfos().stream()
              .mapToLong(CommitInfoProto::getCommitIndex)
              .max()
              .orElse(0);
      return Math.max(0, committed - replica.appliedIndex());
    } catch (IOException _) {
      return -1;
    }
  }

  public LockReport locks() {
    var none = new LockReport(0, 0, waits.conflicts());
    return replica.isAtRest()
        ? none
        : replica.machine().ask(shard -> LockReport.of(shard, none.conflicts()), none);
  }

  public RequestRates demand() {
    return sampler.demand();
  }

  public int leases() {
    return replica.machine().leases();
  }

  public List<Leases.Held> heldLeases() {
    return replica.machine().heldLeases();
  }
}
