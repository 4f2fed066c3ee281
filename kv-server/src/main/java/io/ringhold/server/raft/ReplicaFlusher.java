package io.ringhold.server.raft;

import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.ratis.RaftGroups;
import io.ringhold.server.raft.replica.Replica;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/// Flushes the memtables of this node's replicas, and truncates their logs afterwards.
public final class ReplicaFlusher {
  private static final Logger LOG = System.getLogger(RaftNode.class.getName());
  private static final int FLUSH_TRIES_MAX = 3;

  private final RaftNode raft;
  private final RaftGroups groups;

  ReplicaFlusher(RaftNode raft, RaftGroups groups) {
    this.raft = raft;
    this.groups = groups;
  }

  /// Truncates the Raft log of this store's shard in the background. Call it after a store's flush.
  public void cutLog(String storeName) {
    raft.replicasIn(storeName)
        .forEach(replica -> Thread.startVirtualThread(() -> takeSnapshot(replica)));
  }

  /// Flushes all replicas and truncates their logs. Returns the shards that could not be flushed.
  public List<Integer> flush() {
    List<Integer> unflushed = new ArrayList<>(raft.locals().startingShards());
    for (Replica replica : raft.replicas()) {
      if (!flush(replica)) {
        unflushed.add(replica.shard());
      }
    }
    return unflushed;
  }

  /// Flushes a replica's memtable, and returns whether all that it had applied is in SSTables. It
  /// retries, because Ratis 3.3.0 can join a request to a snapshot that began without a flush, or
  /// end it at an earlier request's timeout. Tries are limited, as a full disk allows no flush.
  boolean flush(Replica replica) {
    long applied = replica.appliedIndex();
    int tries = 0;
    do {
      replica.stateMachine().requestFlush();
      takeSnapshot(replica);
    } while (replica.store().durable().index() < applied && ++tries < FLUSH_TRIES_MAX);
    return replica.store().durable().index() >= applied;
  }

  void flushDeletes(Replica replica) {
    if (replica.stateMachine().requestFlushOfDeletes()) {
      Thread.startVirtualThread(() -> takeSnapshot(replica));
    }
  }

  private void takeSnapshot(Replica replica) {
    try {
      RaftServer.Division group = replica.view().division();
      if (group.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
        replica.stateMachine().publishAside(group.getRaftLog());
      } else {
        groups.takeSnapshot(replica.view().groupId());
      }
      replica.truncator().truncate();
    } catch (IOException | RuntimeException e) {
      LOG.log(
          Level.DEBUG,
          "shard={0} log not truncated this time: {1}",
          replica.shard(),
          Causes.message(e));
    }
  }
}
