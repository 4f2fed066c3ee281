package io.ringhold.server.raft.replica;

import io.ringhold.server.raft.group.ReplicaBacklog;
import io.ringhold.server.raft.log.LogBudget;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.log.LogLimits;
import io.ringhold.server.raft.log.LogSizes;
import io.ringhold.server.raft.ratis.LogCacheEvictor;
import java.io.IOException;
import java.lang.System.Logger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/// Shares a node's disk and heap among its Raft logs, and keeps each log within its share.
public final class LogSupervisor {
  private static final Logger LOG = System.getLogger(LogSupervisor.class.getName());

  /// How long [#backlogs] returns a poll's result, so a hung poll does not keep throttling peers.
  private static final Duration RESULT_LASTS = Duration.ofSeconds(5);

  private record Log(Replica replica, RaftServer.Division group, LogSizes sizes, LogBudget used) {}

  private record Result(List<ReplicaBacklog> backlogs, long atNanos) {}

  private final LogDirectories directories;
  private final LogLimits limits;
  private volatile Result last = new Result(List.of(), System.nanoTime());

  public LogSupervisor(LogDirectories directories, LogLimits limits) {
    this.directories = directories;
    this.limits = limits;
  }

  public void poll(List<Replica> replicas) {
    List<Log> logs = new ArrayList<>();
    for (Replica replica : replicas) {
      unlessClosed(replica, () -> logs.add(measure(replica)));
    }
    LogBudget used = logs.stream().map(Log::used).reduce(new LogBudget(0, 0), LogBudget::plus);
    LogBudget ofNode = limits.budget(used.bytes());
    List<ReplicaBacklog> backlogs = new ArrayList<>();
    for (Log log : logs) {
      LogBudget budget = ofNode.shareOfOne(used.minus(log.used()), logs.size());
      unlessClosed(
          log.replica(),
          () -> {
            LogCacheEvictor.evict(log.group());
            backlogs.add(log.replica().flowControl().poll(log.sizes(), budget));
            log.replica().truncator().truncate(log.sizes(), budget);
          });
    }
    last = new Result(List.copyOf(backlogs), System.nanoTime());
  }

  private Log measure(Replica replica) throws IOException {
    RaftServer.Division group = replica.view().division();
    RaftLog log = group.getRaftLog();
    LogSizes sizes = directories.sizes(replica.group().id());
    // An open segment cannot be deleted. On a node with many shards, those alone would spend the
    // budget.
    long entries = Math.max(0, sizes.lastClosedIndex() - Math.max(0, log.getStartIndex()) + 1);
    return new Log(replica, group, sizes, new LogBudget(sizes.bytes(), entries));
  }

  private interface Step {
    void run() throws IOException;
  }

  /// Runs a step. Only logs an I/O or illegal-state exception, as Ratis throws for a closed log.
  private static void unlessClosed(Replica replica, Step step) {
    try {
      step.run();
    } catch (IOException | IllegalStateException e) {
      LOG.log(Logger.Level.DEBUG, "shard={0} log not checked: {1}", replica.shard(), e);
    }
  }

  /// Returns the log retention and rate limits that this node's replicas ask of their peers.
  public List<ReplicaBacklog> backlogs() {
    Result result = last;
    boolean isFresh = System.nanoTime() - result.atNanos() <= RESULT_LASTS.toNanos();
    return isFresh ? result.backlogs() : List.of();
  }
}
