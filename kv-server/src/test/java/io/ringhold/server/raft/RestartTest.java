package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.log.LogRecords;
import io.ringhold.server.raft.log.StateDigests;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class RestartTest {
  private static final List<String> NODES = List.of("node-0", "node-1", "node-2");

  @TempDir Path root;

  @Test
  void aLargeBatchIsFlushedSoThatARestartNeedNotReplayIt() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      Replica replica = cluster.replica(leader);
      List<Operation> batch =
          IntStream.range(0, 1_000)
              .<Operation>mapToObj(
                  i -> new Operation.Delete(Bytes.utf8("key-" + i), new Condition.None()))
              .toList();
      assertThat(replica.write(new Command.Write(null, batch), Deadline.in(TestCluster.TIMEOUT)))
          .isInstanceOf(Outcome.Written.class);
      long written = replica.appliedIndex();

      cluster.clockAhead = Duration.ofMinutes(1);

      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(() -> {
            var _ = cluster.put(leader, "later", "value", TestCluster.TIMEOUT);
            assertThat(replica.stats().report().flushed().index()).isGreaterThanOrEqualTo(written);
          });
    }
  }

  @Test
  void everythingAcknowledgedIsThereAfterAllNodesRestartAndTheReplicasAreEqual() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      for (int i = 0; i < 200; i++) {
        assertThat(cluster.put(leader, "key-" + i, "value-" + i, TestCluster.TIMEOUT))
            .isInstanceOf(Outcome.Written.class);
        if (i == 100) {
          // Half of it comes back from tables, half from the log.
          cluster.raft(leader).flusher().flush();
        }
      }
      for (String node : NODES) {
        cluster.stop(node);
      }
      for (String node : NODES) {
        cluster.start(node);
      }
      String next = cluster.awaitLeader();
      for (int i = 0; i < 200; i++) {
        assertThat(
                TestCluster.text(
                    cluster.get(
                        next, "key-" + i, new ReadLevel.Linearizable(), TestCluster.TIMEOUT)))
            .isEqualTo("value-" + i);
      }
      assertThat(digests(cluster)).hasSize(3).containsOnly(digests(cluster).getFirst());
    }
  }

  @Test
  void aReplicaThatWasAwayWhileTheOthersCutTheirLogsCatchesUp() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String away = cluster.awaitLeader();
      putAll(cluster, away, "before");
      long written = cluster.replica(away).appliedIndex();
      List<String> others = TestCluster.othersThan(away);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() ->
              others.stream().allMatch(node -> cluster.replica(node).appliedIndex() >= written));
      cluster.stop(away);
      // A new term begins a new segment, right behind the last entry that the replica has.
      String next = cluster.awaitLeader(others);
      putAll(cluster, next, "meanwhile");
      for (String node : others) {
        cluster.raft(node).flusher().flush();
      }
      cluster.start(away);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(
              () -> cluster.replica(away).appliedIndex() >= cluster.replica(next).appliedIndex());
      List<StateDigests.Digest> digests = digests(cluster);
      assertThat(digests).hasSize(3).containsOnly(digests.getFirst());
    }
  }

  @Test
  void aPowerCutThatTookASectorOutOfEachLogsLastBatchLosesNothingThatWasAcknowledged()
      throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      putAll(cluster, leader, "acknowledged");
      for (String node : NODES) {
        // A follower may still be getting the last entry.
        CatchUpTest.awaitCaughtUp(cluster, node);
      }
      // Else the two that are stopped last can elect a leader, which adds an entry to their logs.
      NODES.forEach(cluster.firewall()::isolate);
      Map<String, TermIndex> ends = new HashMap<>();
      for (String node : NODES) {
        ends.put(
            node, cluster.replica(node).view().division().getRaftLog().getLastEntryTermIndex());
      }
      for (String node : NODES) {
        cluster.stop(node);
      }
      for (String node : NODES) {
        appendTornBatch(cluster.openSegment(node), Objects.requireNonNull(ends.get(node)));
      }
      cluster.firewall().heal();
      for (String node : NODES) {
        cluster.start(node);
        assertThat(cluster.raft(node).locals().quarantined()).isEmpty();
      }
      String next = cluster.awaitLeader();
      for (int i = 0; i < 100; i++) {
        assertThat(
                TestCluster.text(
                    cluster.get(
                        next, "key-" + i, new ReadLevel.Linearizable(), TestCluster.TIMEOUT)))
            .isEqualTo("acknowledged");
      }
      assertThat(digests(cluster)).hasSize(3).containsOnly(digests(cluster).getFirst());
    }
  }

  @Test
  void aLostSectorOfALogThatHadComeToRestIsDamageAndNotATornTail() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      putAll(cluster, leader, "acknowledged");
      String node = TestCluster.othersThan(leader).getFirst();
      // Not searched for: files come and go there while the node runs.
      Path note =
          cluster.home(node).resolve("raft/%s/current/synced".formatted(cluster.group().id()));
      long last = cluster.replica(leader).appliedIndex();
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> Files.exists(note) && Files.readString(note).contains("index=" + last));
      cluster.stop(node);
      Path segment = cluster.openSegment(node);
      byte[] log = Files.readAllBytes(segment);
      LogRecords.loseSector(log, log.length / LogRecords.SECTOR_BYTES, 0);
      Files.write(segment, log);
      cluster.start(node);
      assertThat(cluster.raft(node).locals().quarantined().get(TestCluster.SHARD))
          .contains("what is missing may have been acknowledged");
      assertThat(cluster.openSegment(node)).hasBinaryContent(log);
    }
  }

  @Test
  void aReplicaWithoutALeaderReplaysWhatWasCommittedAndNoMore() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String node = cluster.awaitLeader();
      LogDirectories logs = LogDirectories.under(cluster.home(node));
      var _ = cluster.put(node, "key", "flushed", TestCluster.TIMEOUT);
      assertThat(cluster.raft(node).flusher().flush()).isEmpty();
      assertThat(cluster.put(node, "key", "committed", TestCluster.TIMEOUT))
          .isInstanceOf(Outcome.Written.class);
      long written = cluster.replica(node).appliedIndex();
      // The log never comes to rest.
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> {
            var _ = cluster.put(node, "other", "value", TestCluster.TIMEOUT);
            return logs.synced(cluster.group().id()) >= written;
          });
      NODES.forEach(cluster.firewall()::isolate);
      TermIndex end = cluster.replica(node).view().division().getRaftLog().getLastEntryTermIndex();
      cluster.stop(node);
      appendTornBatch(cluster.openSegment(node), end);

      cluster.start(node);

      Replica replica = cluster.replica(node);
      var log = replica.view().division().getRaftLog();
      assertThat(replica.store().durable().index()).isLessThan(written);
      assertThat(log.getLastEntryTermIndex()).isGreaterThan(end);
      assertThat(log.getLastCommittedIndex()).isBetween(written, end.getIndex());
      await().atMost(TestCluster.TIMEOUT).until(() -> replica.appliedIndex() >= written);
      assertThat(
              TestCluster.text(
                  cluster.get(node, "key", new ReadLevel.Stale(), TestCluster.TIMEOUT)))
          .isEqualTo("committed");
    }
  }

  /// What lies behind the last sync when the power goes: a first record that is whole, a sector
  /// that never reached the disk, and later ones that did.
  private static void appendTornBatch(Path segment, TermIndex last) throws IOException {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    log.writeBytes(Files.readAllBytes(segment));
    int synced = log.size();
    for (int i = 1; i <= 6; i++) {
      Command write =
          new Command.Write(
              null,
              List.of(
                  new Operation.Put(
                      Bytes.utf8("unsynced-" + i),
                      Bytes.utf8("x".repeat(300)),
                      new Condition.None())));
      log.writeBytes(
          LogRecords.record(
              last.getTerm(),
              last.getIndex() + i,
              LogEntryCodec.encode(new LogEntry(1, List.of(write), true))));
    }
    log.writeBytes(new byte[4096]);
    byte[] torn = log.toByteArray();
    LogRecords.loseSector(torn, (synced + 400) / LogRecords.SECTOR_BYTES + 1, synced);
    Files.write(segment, torn);
  }

  /// Others rely on the term that a replica says: until it has read its own, it must say none.
  @Test
  void aReplicaThatIsOpenedSaysNoTermThatIsOlderThanItsOwn() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      putAll(cluster, leader, "value");
      String node = TestCluster.othersThan(leader).getFirst();
      long term = cluster.replica(node).term();
      cluster.stop(node);
      RaftNode raft = cluster.startEmpty(node);
      Set<Long> said = new TreeSet<>();
      Thread opening = Thread.startVirtualThread(() -> raft.addShard(cluster.founders(node)));
      while (opening.isAlive()) {
        Replica replica = raft.replica(TestCluster.SHARD);
        said.add(replica == null ? -1 : replica.term());
      }
      said.add(cluster.replica(node).term());
      assertThat(said).allMatch(now -> now == -1 || now >= term).anyMatch(now -> now >= term);
    }
  }

  private static void putAll(TestCluster cluster, String leader, String value)
      throws InterruptedException {
    for (int i = 0; i < 100; i++) {
      assertThat(cluster.put(leader, "key-" + i, value, TestCluster.TIMEOUT))
          .isInstanceOf(Outcome.Written.class);
    }
  }

  private static List<StateDigests.Digest> digests(TestCluster cluster)
      throws InterruptedException {
    long index = cluster.markDigest(NODES);
    List<StateDigests.Digest> digests = new ArrayList<>();
    for (String node : NODES) {
      digests.add(
          Objects.requireNonNull(
              cluster.replica(node).digest(index, Deadline.in(TestCluster.TIMEOUT))));
    }
    return digests;
  }
}
