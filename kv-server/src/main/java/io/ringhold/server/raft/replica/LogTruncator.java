package io.ringhold.server.raft.replica;

import com.google.common.util.concurrent.RateLimiter;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.CatchUpTracker;
import io.ringhold.server.raft.log.FollowerLogHold;
import io.ringhold.server.raft.log.LogBudget;
import io.ringhold.server.raft.log.LogLimits;
import io.ringhold.server.raft.log.LogRetention;
import io.ringhold.server.raft.log.LogSizes;
import io.ringhold.server.transfer.LogHold;
import java.io.IOException;
import java.lang.System.Logger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/// Collects what the replicas of a shard still need of this replica's log, and truncates it as
/// [LogRetention] decides.
public final class LogTruncator {
  private static final Logger LOG = System.getLogger(LogTruncator.class.getName());

  /// The most bytes that one truncation deletes, because the deleting thread also writes the log.
  private static final long STEP_BYTES = 256L << 20;

  private final Replica replica;
  private final ReplicaDependencies node;
  private final CatchUpTracker catchUps = new CatchUpTracker();
  private final FollowerLogHold followerHold = new FollowerLogHold();
  private final RateLimiter oneWarningAMinute = RateLimiter.create(1.0 / 60);
  private volatile List<Long> catchingUp = List.of();
  private volatile LogBudget budget = new LogBudget(Long.MAX_VALUE, Long.MAX_VALUE);
  private volatile boolean keepsLogForAbsent = true;

  LogTruncator(Replica replica, ReplicaDependencies node) {
    this.replica = replica;
    this.node = node;
  }

  /// Sets whether to keep log entries for replicas that are down, so that they need no full copy.
  /// Entries for a replica that is copying the shard or catching up are kept either way.
  public void keepLogForAbsent(boolean keeps) {
    keepsLogForAbsent = keeps;
  }

  /// Deletes flushed log segments that no replica needs. It also deletes needed ones if a copy of
  /// the shard is cheaper, or if the log exceeds the disk and heap budget of the last poll.
  public void truncate() throws IOException {
    truncate(node.logs().sizes(replica.group().id()), budget);
  }

  synchronized void truncate(LogSizes sizes, LogBudget newBudget) throws IOException {
    budget = newBudget;
    RaftServer.Division division = replica.view().division();
    RaftLog log = division.getRaftLog();
    long durable = replica.stateMachine().publishedIndex();
    Map<String, Long> peers = commitIndexes(division);
    long now = System.nanoTime();
    catchingUp = catchUps.catchingUp(peers, durable - LogRetention.ENTRIES_KEPT_FOR_PEERS, now);

    long first = log.getStartIndex();
    List<Long> holds = new ArrayList<>(catchingUp);
    holds().forEach(hold -> holds.add(hold.index()));
    long asFollower = followerHold.index(sizes, first, durable, now);
    if (!replica.leads() && keepsLogForAbsent && node.logBytesForAbsentMax() > 0) {
      holds.add(asFollower);
    }
    // Ratis needs the entry before the next one that it sends, also to a current follower.
    holds.add(durable);
    LogRetention.Truncation truncation =
        new LogRetention(
                sizes,
                first,
                log.getNextIndex() - 1,
                durable,
                keepsLogForAbsent ? List.copyOf(peers.values()) : List.of(),
                holds,
                copyBytes(sizes.bytesAfter(durable)),
                budget)
            .truncation();
    replica
        .stateMachine()
        .truncateLog(division, Math.min(truncation.index(), sizes.lastIndexWithin(STEP_BYTES)));
    if (truncation.limit() instanceof LogRetention.Limit limit
        && log.getStartIndex() > first
        && oneWarningAMinute.tryAcquire()) {
      warn(limit);
    }
  }

  /// Returns the commit index of each replica, also joining ones, by peer id; -1 if not yet known.
  private Map<String, Long> commitIndexes(RaftServer.Division division) {
    Map<String, Long> indexes = new HashMap<>();
    replica.view().voters().forEach(voter -> indexes.put(voter, LogRetention.UNKNOWN));
    for (CommitInfoProto info : division.getCommitInfos()) {
      indexes.put(info.getServer().getId().toStringUtf8(), info.getCommitIndex());
    }
    return indexes;
  }

  /// Returns the most log bytes to keep for an absent replica: the size of a copy of the shard
  /// (tables plus unflushed log), raised to [LogLimits#BYTES_MIN] and cut to the node's maximum.
  private long copyBytes(long unflushedLogBytes) {
    long bytes = replica.store().stats().tableBytes() + unflushedLogBytes;
    return Math.min(node.logBytesForAbsentMax(), Math.max(LogLimits.BYTES_MIN, bytes));
  }

  /// Returns the indexes from which any voter wants the log kept, for a copy or a lagging replica.
  public Stream<LogHold> holds() {
    var ofPeers = node.backlogs().of(replica.shard(), replica.view().voters()).values();
    return Stream.concat(
        checkpoints().stream(), ofPeers.stream().flatMap(backlog -> backlog.holds().stream()));
  }

  /// Returns the indexes from which this replica asks the voters to keep the log: those of its
  /// checkpoints and, on a leader, of replicas that catch up, as only a leader knows joining ones.
  List<LogHold> ownHolds() {
    Stream<Long> led = replica.leads() ? catchingUp.stream() : Stream.empty();
    return Stream.concat(checkpoints().stream(), led.map(index -> new LogHold(index, null)))
        .toList();
  }

  private List<LogHold> checkpoints() {
    return node.checkpoints().holds(ShardGroup.storeName(replica.shard()));
  }

  private void warn(LogRetention.Limit limit) {
    String why =
        switch (limit) {
          case COST_OF_A_COPY -> "they had become larger than a copy of the shard";
          case DISK ->
              "the disk has room for only %d MiB of this log; a larger disk keeps more"
                  .formatted(budget.bytes() >> 20);
          case HEAP ->
              "the heap has room for only %d entries of this log; more memory keeps more"
                  .formatted(budget.entries());
        };
    LOG.log(
        limit == LogRetention.Limit.COST_OF_A_COPY ? Logger.Level.INFO : Logger.Level.WARNING,
        "shard={0} deleted log entries that another replica lacks. No data is lost, but that"
            + " replica may have to copy the shard: {1}",
        replica.shard(),
        why);
  }
}
