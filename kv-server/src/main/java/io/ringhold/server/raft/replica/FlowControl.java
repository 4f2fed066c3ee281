package io.ringhold.server.raft.replica;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.RateLimiter;
import io.ringhold.server.raft.group.PeerBacklogs;
import io.ringhold.server.raft.group.ReplicaBacklog;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.ApplyRateTracker;
import io.ringhold.server.raft.log.LogBudget;
import io.ringhold.server.raft.log.LogRetention;
import io.ringhold.server.raft.log.LogSizes;
import io.ringhold.server.raft.log.WriteLimit;
import io.ringhold.server.raft.log.WriteThrottle;
import io.ringhold.server.transfer.LogHold;
import java.io.IOException;
import java.lang.System.Logger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/// Keeps the writers of a shard from outrunning its replicas. As a follower, a replica reports how
/// much it can take. As the leader, it slows the writers just enough that its followers catch up,
/// and that a copy ends while the log after it is still kept.
public final class FlowControl {
  private static final Logger LOG = System.getLogger(FlowControl.class.getName());

  /// A follower whose lag exceeds this asks its leader to slow writes, well before it is stale.
  private static final Duration BEHIND_FROM = Duration.ofSeconds(2);

  /// The time that a follower's rate limit takes to reach its leader and to come into force there.
  private static final Duration REPORT_TAKES = Duration.ofSeconds(3);

  private final Replica replica;
  private final PeerBacklogs peers;
  private final WriteThrottle throttle = new WriteThrottle(System::nanoTime);
  private final ApplyRateTracker applyRate = new ApplyRateTracker();
  private final RateLimiter oneWarningAMinute = RateLimiter.create(1.0 / 60);

  FlowControl(Replica replica, PeerBacklogs peers) {
    this.replica = replica;
    this.peers = peers;
  }

  long pauseNanos(int entryBytes) {
    return throttle.pauseNanos(entryBytes);
  }

  /// Returns why this leader slows its writers now, or null if it does not.
  public @Nullable String slowedBecause() {
    return throttle.slowedBecause();
  }

  /// Sets the write and catch-up limits that this replica enforces if it leads. Returns the log
  /// retention and rate limits that it asks of its peers.
  ReplicaBacklog poll(LogSizes sizes, LogBudget budget) throws IOException {
    RaftLog log = replica.view().division().getRaftLog();
    List<LogHold> holds = replica.truncator().ownHolds();
    List<String> followerIds = replica.view().followerIds();
    Map<String, ReplicaBacklog> followers = peers.of(replica.shard(), followerIds);
    replica
        .stateMachine()
        .appenders()
        .limit(Maps.toMap(followerIds, id -> logRate(followers.get(id))));
    boolean leads = replica.leads();
    throttle.set(leads ? limits(followers, log, sizes, budget) : List.of());
    warnIfSlowed();
    long writeRate = leads ? ApplyRateTracker.NO_LIMIT : ownWriteRate(log);
    return new ReplicaBacklog(replica.shard(), holds, writeRate, ownLogRate(log, sizes, budget));
  }

  private static long logRate(@Nullable ReplicaBacklog follower) {
    return follower == null
        ? ReplicaBacklog.LOG_BYTES_PER_SECOND_UNTOLD
        : follower.logBytesPerSecondMax();
  }

  private List<WriteLimit> limits(
      Map<String, ReplicaBacklog> followers, RaftLog log, LogSizes sizes, LogBudget budget) {
    List<WriteLimit> limits = new ArrayList<>();
    followers.forEach((peerId, backlog) -> {
      if (backlog.bytesPerSecondMax() != ApplyRateTracker.NO_LIMIT) {
        limits.add(WriteLimit.ofFollower(ShardGroup.nodeOf(peerId), backlog.bytesPerSecondMax()));
      }
    });
    for (LogHold hold : replica.truncator().holds().toList()) {
      // Slower writes cannot help a copy that is not advancing, or whose log is gone already.
      if (hold.remaining() instanceof Duration remaining
          && LogRetention.reaches(log.getStartIndex(), hold.index())) {
        var held = new LogBudget(sizes.bytesAfter(hold.index()), log.getNextIndex() - hold.index());
        limits.add(WriteLimit.untilCopyEnds(budget, held, remaining));
      }
    }
    return limits;
  }

  private long ownWriteRate(RaftLog log) {
    boolean hasBacklog = log.getLastCommittedIndex() > replica.appliedIndex();
    applyRate.sample(replica.stateMachine().appliedBytes(), hasBacklog, System.nanoTime());
    Duration lag = replica.stats().lagTimer().lag();
    return lag != null && lag.compareTo(BEHIND_FROM) <= 0
        ? applyRate.whileCurrent(replica.store().levelZeroPressure())
        : applyRate.whileBehind();
  }

  /// Returns how many bytes of log a second this follower may be sent, to stay within its budget
  /// until the leader hears its next report. Only committed, unapplied entries count: it can apply
  /// those without a further entry, so it never waits for a leader that waits for it. None count if
  /// it has halted for a restore, as it then applies nothing and needs the log to go on.
  private long ownLogRate(RaftLog log, LogSizes sizes, LogBudget budget) {
    long committed = log.getLastCommittedIndex();
    long applied = replica.stateMachine().halt() == null ? replica.appliedIndex() : committed;
    long room = budget.bytes() - (sizes.bytesAfter(applied) - sizes.bytesAfter(committed));
    return committed - applied > budget.entries()
        ? 0
        : Math.max(0, room) / REPORT_TAKES.toSeconds();
  }

  private void warnIfSlowed() {
    if (slowedBecause() instanceof String why && oneWarningAMinute.tryAcquire()) {
      LOG.log(
          Logger.Level.WARNING, "shard={0} writes are slowed, because {1}", replica.shard(), why);
    }
  }
}
