package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.transfer.CheckpointProvider;
import io.ringhold.server.transfer.CheckpointStaging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A copy is interrupted after its first table, and the shard takes further writes. So any other
/// checkpoint than the first would cost more bytes than were left.
@SideBySide
class ResumedCopyTest {
  private static final String NEW = JoinTest.NEW;

  private record Interruption(String source, long bytesLeft) {}

  private final CompletableFuture<Interruption> interruption = new CompletableFuture<>();
  private TestCluster cluster;

  @BeforeEach
  void start(@TempDir Path root) throws IOException {
    cluster =
        new TestCluster(root, TestCluster.Weakness.shortLogs(CheckpointProvider.Maker.HONEST));
    cluster.sabotage = (from, to, _) -> failAfterFirstTable(from, to);
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void aMoveWaitsForItsSourceToRestart() throws Exception {
    RaftNode joining = beginMove();
    String source = interruption.join().source();
    long before = joining.transfers().bytesReceived();
    CatchUpTest.fill(cluster, cluster.awaitLeader(), "meanwhile", 2);

    cluster.stop(source);
    String leader = cluster.awaitLeader();
    // At this limit a new start would cost so much that the copy waits for five minutes.
    cluster.bytesPerSecond = 1_000;
    cluster.sabotage = (_, _, _) -> cluster.bytesPerSecond = 0;
    assertThatThrownBy(() -> joining.copyShard(cluster.group(), () -> leader))
        .hasMessageContaining(source + " is out of reach");
    cluster.start(source);
    CatchUpTest.awaitCaughtUp(cluster, source);
    joining.copyShard(cluster.group(), () -> leader);

    assertThat(joining.transfers().bytesReceived() - before)
        .isEqualTo(interruption.join().bytesLeft());
    assertThat(cluster.home(source).resolve("checkpoints")).isEmptyDirectory();
  }

  @Test
  void aCancelledMoveLeavesNothingOnItsSource() throws Exception {
    beginMove().local(cluster.group()).dropPartialCopy();
    String source = interruption.join().source();
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> cluster.raft(source).transfers().checkpoints().holds("shard-000").isEmpty());
    assertThat(cluster.home(source).resolve("checkpoints")).isEmptyDirectory();
  }

  @Test
  void aReplicaThatRestartsUnderANewLeaderGoesBackToItsSource() throws Exception {
    String away = CatchUpTest.fallBehind(cluster);
    cluster.start(away);
    String source = interruption.join().source();
    cluster.stop(away);
    String next =
        TestCluster.othersThan(away).stream()
            .filter(node -> !node.equals(source))
            .findAny()
            .orElseThrow();
    CatchUpTest.fill(cluster, cluster.awaitLeader(), "meanwhile", 2);
    cluster
        .raft(source)
        .admin()
        .passLeadership(TestCluster.SHARD, cluster.replica(next).view().peerId(), false);
    cluster.awaitLeader(List.of(next));

    cluster.sabotage = (_, _, _) -> {};
    cluster.start(away);
    CatchUpTest.awaitCaughtUp(cluster, away);

    assertThat(cluster.raft(away).transfers().bytesReceived())
        .isEqualTo(interruption.join().bytesLeft());
    CatchUpTest.assertEqualReplicas(cluster);
  }

  private RaftNode beginMove() throws Exception {
    String leader = cluster.awaitLeader();
    CatchUpTest.fillAll(cluster, leader, "before", 4);
    RaftNode joining = cluster.startEmpty(NEW);
    assertThatThrownBy(() -> joining.copyShard(cluster.group(), () -> leader))
        .hasMessage("broken on purpose");
    return joining;
  }

  private void failAfterFirstTable(String from, String to) throws IOException {
    var staging = new CheckpointStaging(cluster.home(to).resolve("transfers/shard-000"));
    if (staging.partialCopy() instanceof CheckpointStaging.PartialCopy copy && copy.bytes() > 0) {
      Path checkpoint =
          DirectoryTrees.children(cluster.home(from).resolve("checkpoints")).getFirst();
      long bytes = 0;
      for (Path file : DirectoryTrees.children(checkpoint)) {
        bytes += Files.size(file);
      }
      interruption.complete(new Interruption(from, bytes - copy.bytes()));
      throw new IOException("broken on purpose");
    }
  }
}
