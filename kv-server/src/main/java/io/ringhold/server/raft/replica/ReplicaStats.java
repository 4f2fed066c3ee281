package io.ringhold.server.raft.replica;

import io.ringhold.server.cluster.ReplicaLag;
import io.ringhold.server.cluster.RequestRates;
import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.group.ReplicaReport;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.shard.Leases;
import io.ringhold.storage.ShardStats;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/// Reports the Raft progress, load, locks and leases of one replica, for status pages and metrics.
public final class ReplicaStats {
  /// A follower that has not heard its leader for this long counts as leaderless, not as lagging.
  private static final Duration LEADER_SILENCE = Duration.ofSeconds(2);

  private final Replica replica;
  private final LogDirectories logs;
  private final LockWaits waits;
  private final RequestRateSampler sampler;
  private final LagTimer lagTimer;

  ReplicaStats(Replica replica, LogDirectories logs, LockWaits waits, RequestRateSampler sampler) {
    this.replica = replica;
    this.logs = logs;
    this.waits = waits;
    this.sampler = sampler;
    this.lagTimer = new LagTimer(replica::appliedIndex, System::nanoTime);
  }

  /// Returns the replica's current status from local state, without any RPC.
  public ReplicaReport report() {
    String problem = replica.problem();
    RaftServer.Division division = problem == null ? replica.view().divisionOrNull() : null;
    ShardStats store = replica.store().stats();
    long logBytes = logs.bytes(replica.group().id());
    ReplicaLag lag = division == null ? new ReplicaLag(-1, -1, null) : lag(division, logBytes);
    List<ReplicaReport.PeerProgress> peers =
        division == null ? List.of() : ReplicaReport.PeerProgress.of(division.getInfo());
    return new ReplicaReport(
        replica.shard(),
        division == null
            ? ReplicaReport.Role.QUARANTINED
            : ReplicaReport.Role.of(division.getInfo()),
        division == null ? -1 : division.getInfo().getCurrentTerm(),
        replica.leader(),
        division == null ? -1 : division.getRaftLog().getLastCommittedIndex(),
        replica.appliedIndex(),
        lag,
        division != null && trailsLeader(lag, division.getRaftLog()),
        replica.store().durable(),
        replica.lastVersion(),
        logBytes,
        store,
        problem,
        division == null ? List.of() : RaftVoters.peerIds(division.getRaftConf()),
        peers,
        division == null ? Map.of() : bytesMissing(division, peers, store));
  }

  /// Whether the replica lags too much in entries, bytes or time; false for a leaderless follower.
  /// Time is ignored on a leader, and on a follower that only has to apply its log: a slow entry
  /// delays all replicas alike, and must not make all their nodes unready.
  private boolean trailsLeader(ReplicaLag lag, RaftLog log) {
    if (replica.leads()) {
      return trailsBySize(lag);
    }
    return followerTrails(lag, log.getNextIndex() - 1, lagTimer.committedIndex())
        && replica.leader() != null
        && !replica.view().hearsNoLeader(LEADER_SILENCE);
  }

  /// Whether a follower lags too much in entries, bytes or time. Time is ignored if its log reaches
  /// `committedIndex`. True until it first catches up after a start or copy: that index may be old.
  static boolean followerTrails(ReplicaLag lag, long lastLogIndex, long committedIndex) {
    boolean onlyHasToApply = lag.time() != null && lastLogIndex >= committedIndex;
    return onlyHasToApply ? trailsBySize(lag) : !lag.isCurrent();
  }

  private static boolean trailsBySize(ReplicaLag lag) {
    return !new ReplicaLag(lag.entries(), lag.bytes(), Duration.ZERO).isCurrent();
  }

  /// Estimates the lag in entries, bytes and time. Entries that a follower has not received are
  /// assumed to be as large as those in its own log.
  private ReplicaLag lag(RaftServer.Division division, long logBytes) {
    noteOwnCommits();
    RaftLog log = division.getRaftLog();
    long entries = lag();
    long logged = log.getNextIndex() - log.getStartIndex();
    long bytes = log.getStartIndex() < 0 || logged <= 0 ? 0 : entries * (logBytes / logged);
    return new ReplicaLag(entries, bytes, lagTimer.lag());
  }

  /// Returns the bytes that each follower lacks: log entries, plus all tables if those entries are
  /// truncated. A new leader has no match indexes yet, so known commit indexes count too.
  private Map<String, Long> bytesMissing(
      RaftServer.Division division, List<ReplicaReport.PeerProgress> peers, ShardStats store) {
    Map<String, Long> reached = new HashMap<>();
    peers.forEach(peer -> reached.put(peer.peerId(), peer.matchIndex()));
    for (CommitInfoProto info : division.getCommitInfos()) {
      reached.computeIfPresent(
          info.getServer().getId().toStringUtf8(),
          (_, index) -> Math.max(index, info.getCommitIndex()));
    }
    RaftLog log = division.getRaftLog();
    long tables = store.tableBytes();
    Map<String, Long> missing = new HashMap<>();
    reached.forEach((peer, index) -> {
      long ofLog =
          index >= log.getLastCommittedIndex()
              ? 0
              : logs.sizes(replica.group().id()).bytesAfter(index);
      missing.put(peer, index + 1 < log.getStartIndex() ? ofLog + tables : ofLog);
    });
    return missing;
  }

  public LagTimer lagTimer() {
    return lagTimer;
  }

  /// On a leader, samples the commit index to measure how long applying lags. Call it periodically.
  public void noteOwnCommits() {
    if (replica.view().divisionOrNull() instanceof RaftServer.Division division
        && division.getInfo().isLeader()) {
      lagTimer.committed(division.getRaftLog().getLastCommittedIndex());
    }
  }

  /// Returns how many entries this replica knows to be committed and has not applied, or -1 if it
  /// is not open.
  public long lag() {
    try {
      long committed =
          replica.view().division().getCommitInfos().stream()
              .mapToLong(CommitInfoProto::getCommitIndex)
              .max()
              .orElse(0);
      return Math.max(0, Math.max(committed, lagTimer.committedIndex()) - replica.appliedIndex());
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
