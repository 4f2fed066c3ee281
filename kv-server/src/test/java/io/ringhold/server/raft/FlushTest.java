package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Outcome;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class FlushTest {
  private static final long PAUSE_NANOS = 20_000;

  private final AtomicBoolean isOver = new AtomicBoolean();

  @Test
  void aFlushThatMeetsAnotherSnapshotStillFlushes(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String name = cluster.awaitLeader();
      Replica leader = cluster.replica(name);
      var cutting = Caller.of(() -> cutTheLogAllTheTime(cluster.server(name), leader));
      try {
        for (int round = 0; round < 30; round++) {
          assertThat(cluster.put(name, "key", "value", TestCluster.TIMEOUT))
              .isInstanceOf(Outcome.Written.class);
          long applied = leader.appliedIndex();

          cluster.raft(name).flusher().flush();

          assertThat(leader.store().durable().index()).isGreaterThanOrEqualTo(applied);
        }
      } finally {
        isOver.set(true);
      }
      assertThat(cutting.get()).isPositive();
    }
  }

  /// Such snapshots flush nothing by themselves. Returns their number.
  private long cutTheLogAllTheTime(RaftServer server, Replica replica) throws Exception {
    ClientId client = ClientId.randomId();
    long calls = 0;
    while (!isOver.get()) {
      server.snapshotManagement(
          SnapshotManagementRequest.newCreate(
              client,
              server.getId(),
              replica.view().groupId(),
              ++calls,
              TestCluster.TIMEOUT.toMillis(),
              1));
      LockSupport.parkNanos(PAUSE_NANOS); // with nothing to flush, Ratis answers at once
    }
    return calls;
  }
}
