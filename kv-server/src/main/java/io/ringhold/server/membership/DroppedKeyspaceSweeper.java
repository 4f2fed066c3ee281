package io.ringhold.server.membership;

import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.KeyspaceAdminCommands;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.Direction;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Deletes the keys of dropped keyspaces, a page at a time, in the shards that this node leads. It
/// never stops checking: a node that had not heard of the drop may still have accepted a write.
record DroppedKeyspaceSweeper(RaftNode raft) {
  private static final int ROWS = 256;
  private static final int BYTES = 256 * 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Once a sweep has run this long, it deletes only one page of each remaining range in each
  /// shard, because its thread must also expire leases.
  private static final Duration SWEEP_MAX = Duration.ofMillis(100);

  /// Deletes at least one page of each range of dropped keys in each shard that is led here.
  void sweep(ClusterState state) throws InterruptedException {
    Deadline end = Deadline.in(SWEEP_MAX);
    for (KeyRange dropped : KeyspaceAdminCommands.droppedKeys(state)) {
      for (Replica replica : raft.replicas()) {
        if (replica.shard() != ShardGroup.META && replica.leads()) {
          KeyRange rest = dropped;
          do {
            rest = deletePage(replica, rest);
          } while (rest != null && !end.isOver());
        }
      }
    }
  }

  /// Deletes one page of keys. Returns the rest of the range, or null at its end or on a failure.
  private static @Nullable KeyRange deletePage(Replica replica, KeyRange dropped)
      throws InterruptedException {
    Query.Scan query =
        new Query.Scan(dropped, Direction.FORWARD, ROWS, BYTES, replica.arc()).withoutValues();
    QueryResult answer = replica.read(query, new ReadLevel.Stale(), Deadline.in(TIMEOUT));
    if (answer instanceof QueryResult.Page page && !page.rows().isEmpty()) {
      List<Operation> deletions =
          page.rows().stream()
              .<Operation>map(row -> new Operation.Delete(row.key(), new Condition.None()))
              .toList();
      // Refused or in doubt: the next sweep finds what is left.
      Outcome outcome = replica.write(new Command.Write(null, deletions), Deadline.in(TIMEOUT));
      if (outcome instanceof Outcome.Written && page.more()) {
        return new KeyRange(page.rows().getLast().key(), dropped.to());
      }
    }
    return null;
  }
}
