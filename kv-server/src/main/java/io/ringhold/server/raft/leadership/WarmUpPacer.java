package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.time.Timing;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Keeps further busy shards away from a new process while it is slow with those that it leads.
///
/// It reports their replicas as unfit, so each [LeaderBalancer] begins its count again, and the
/// shards keep their turns. The first shard is always accepted, because only leading gets that code
/// compiled. A shard that is idle, stuck or without a leader is never declined.
public final class WarmUpPacer {
  /// A node that leads a shard is slow if clients wait longer than this. Not scaled by [Timing].
  private static final Duration CLIENTS_WAIT_MAX = Duration.ofMillis(50);

  /// A shard counts as busy if it applies at least this many log entries between two polls.
  private static final long BUSY_ENTRIES = 5;

  /// After a poll finds this node slow, it declines to lead more busy shards for this many polls.
  private static final int POLLS_DECLINED = 4;

  /// @param lags whether the replica has not applied all that was committed at the poll before
  public record Progress(int shard, long appliedIndex, boolean leads, boolean lags) {}

  private final long warmAtNanos;
  private final Map<Integer, Long> appliedIndexes = new HashMap<>();
  private int pollsToDecline;
  private volatile Set<Integer> declined = Set.of();

  public WarmUpPacer(Timing timing, long nowNanos) {
    this.warmAtNanos = nowNanos + timing.warmUp().toNanos();
  }

  /// Decides anew which busy shards this node declines to lead. Only one thread may call this.
  public void poll(List<Progress> replicas, Duration clientsWait, long nowNanos) {
    if (nowNanos - warmAtNanos >= 0) {
      declined = Set.of();
      return;
    }
    boolean isSlow =
        replicas.stream()
            .filter(one -> one.leads() && one.shard() != ShardGroup.META)
            .anyMatch(led -> led.lags() || clientsWait.compareTo(CLIENTS_WAIT_MAX) > 0);
    pollsToDecline = isSlow ? POLLS_DECLINED : Math.max(0, pollsToDecline - 1);
    Set<Integer> busy = new HashSet<>();
    for (Progress one : replicas) {
      Long before = appliedIndexes.put(one.shard(), one.appliedIndex());
      if (!one.leads() && before != null && one.appliedIndex() - before >= BUSY_ENTRIES) {
        busy.add(one.shard());
      }
    }
    declined = pollsToDecline > 0 ? busy : Set.of();
  }

  /// Returns the replica's report `own`, marked unfit to lead if this newly started node declines
  /// the shard for now. A replica that has lost its leader is never marked.
  public ElectionCandidate paced(int shard, ElectionCandidate own) {
    return declined.contains(shard) && !own.hasLostLeader()
        ? new ElectionCandidate(own.peerId(), own.lastTerm(), own.lastIndex(), false, false)
        : own;
  }
}
