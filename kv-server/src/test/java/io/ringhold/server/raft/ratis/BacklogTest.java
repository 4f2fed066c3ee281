package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower has 20 MB in its log, and has applied none of it because nothing is committed yet.
@Tag("slow")
class BacklogTest {
  private static final String NODE = "node-0";
  private static final int ENTRIES = 200;

  /// From this entry on, each put has a condition on an earlier key, which may be in a table.
  private static final int READS_A_TABLE = 120;

  private final CompletableFuture<Boolean> reading = new CompletableFuture<>();
  private final CompletableFuture<Boolean> mayRead = new CompletableFuture<>();
  private TestCluster cluster;
  private FakeLog log;

  @BeforeEach
  void receiveTheBacklog(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of(NODE));
    log = FakeLog.founded(cluster);
    Bytes value = Bytes.wrap(new byte[100_000]);
    for (int index = 1; index <= ENTRIES; index++) {
      Condition condition = index < READS_A_TABLE ? new Condition.None() : new Condition.IfAbsent();
      var put =
          new Operation.Put(Bytes.utf8("key-" + index % (READS_A_TABLE - 1)), value, condition);
      log = log.command(new Command.Write(null, List.of(put)));
    }
    try (var leader = new FakeLeader(cluster, NODE)) {
      for (int first = 0; first < ENTRIES; first += 20) {
        leader.replicate(log, first, first + 19, 0);
      }
    }
  }

  @AfterEach
  void stop() throws Exception {
    mayRead.complete(true);
    cluster.close();
  }

  @Test
  void itsEntriesLeaveTheHeapAndAreAppliedLater() throws Exception {
    RaftServer.Division group = cluster.replica(NODE).view().division();

    await().until(() -> LogCacheEvictor.contexts(group).isEmpty());
    await().until(() -> LogCacheEvictor.cachedSegments(group.getRaftLog()) <= 2);

    commitAll();
    await().until(() -> cluster.replica(NODE).appliedIndex() == ENTRIES);
    assertThat(cluster.replica(NODE).lastVersion()).isEqualTo(READS_A_TABLE - 1);
  }

  @Test
  void theyAlsoLeaveTheHeapAfterARestart() throws Exception {
    cluster.stop(NODE);
    cluster.start(NODE);
    RaftServer.Division group = cluster.replica(NODE).view().division();
    RaftLog stored = group.getRaftLog();
    for (int index = 0; index < ENTRIES; index++) {
      assertThat(stored.get(index)).isNotNull();
    }

    LogCacheEvictor.evict(group);

    assertThat(LogCacheEvictor.cachedSegments(stored)).isLessThanOrEqualTo(2);
  }

  @Test
  void aReplicaThatClosesDoesNotApplyThemFirst() throws Exception {
    Replica replica = cluster.replica(NODE);
    try (var leader = new FakeLeader(cluster, NODE)) {
      leader.commit(log, READS_A_TABLE - 1);
    }
    await().until(() -> replica.appliedIndex() == READS_A_TABLE - 1);
    cluster.raft(NODE).flusher().flush();
    cluster.onTableRead =
        () -> {
          reading.complete(true);
          mayRead.join();
        };
    commitAll();
    reading.join();

    replica.close();
    mayRead.complete(true);
    cluster.stop(NODE);

    assertThat(replica.appliedIndex()).isEqualTo(READS_A_TABLE);
  }

  private void commitAll() throws InterruptedException {
    try (var leader = new FakeLeader(cluster, NODE)) {
      leader.replicate(log, ENTRIES, ENTRIES, ENTRIES);
    }
  }
}
